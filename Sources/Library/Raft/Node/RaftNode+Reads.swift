/// ReadIndex: linearizable reads without a log entry (Raft thesis, 6.4).
///
/// The order is: note the commit index, confirm leadership by a round that started afterwards, wait until that index
/// is applied, serve.
extension RaftNode {
  /// Requests a read index for linearizable reads. The result appears in `effects.reads`.
  ///
  /// A follower forwards the request to its leader. The request or the response can be lost, so the host should retry
  /// with a new ID after a timeout.
  public mutating func requestReadIndex(_ id: ReadID, at now: Instant) {
    guard fault == nil else { return }
    observe(now)
    if role == .leader {
      admitRead(id, from: self.id)
    } else if let leader, leader != self.id {
      send(ReadIndexRequest(term: term, id: id), to: leader)
    } else {
      effects.reads.append(ReadOutcome(id: id, index: nil))
    }
  }

  mutating func onReadIndexRequest(_ message: ReadIndexRequest, from: NodeID) {
    if let lease = message.lease {
      onHolderMessage(lease, in: message.term, from: from)
    } else if role == .leader, message.term <= term {
      admitRead(message.id, from: from)
    } else {
      send(ReadIndexResponse(term: term, id: message.id, index: nil), to: from)
    }
  }

  mutating func onReadIndexResponse(_ message: ReadIndexResponse, from: NodeID) {
    guard message.lease == nil else { return }
    if message.term > term { becomeFollower(term: message.term, leader: nil) }
    // A leader of an older term may confirm: it did lead when its round was acknowledged, after the read began.
    effects.reads.append(ReadOutcome(id: message.id, index: message.index))
  }

  /// Reports this voter's log position. The response does not count during a configuration change, because other voters
  /// may have committed the change and entries after it.
  mutating func onQuorumReadRequest(_ message: QuorumReadRequest, from: NodeID) {
    if role == .leader { hurryForReader() }
    let isSettled = pendingConfigurations.isEmpty && !configuration.isJoint && configuration.isVoter(id)
    send(
      QuorumReadResponse(
        id: message.id, term: term, last: log.lastIndex, configuration: isSettled ? configuration : nil),
      to: from)
  }

  private mutating func admitRead(_ id: ReadID, from: NodeID) {
    let read = Leadership.PendingRead(id: id, from: from, index: commitIndex, round: .zero)
    // The requester will wait until it has applied this index.
    if from != self.id { hurryForReader() }
    // Until an entry of its term is committed, a leader's commit index may lag what was acknowledged.
    if commitIndex < leadership.termStart, !plays(.readBeforeFirstCommit) {
      counters.readsHeldForTerm += 1
      leadership.reads.append(read)
      return
    }
    let isAlone = isAloneInQuorum
    if isAlone || holdsLease || plays(.readWithoutRound) {
      if !isAlone { counters.leaseReads += 1 }
      answer(read, index: commitIndex)
      return
    }
    leadership.reads.append(read)
    scheduleReadRound()
  }

  @inline(__always)
  var isAloneInQuorum: Bool {
    configuration.voters.count == 1 && configuration.voters[0] == id && configuration.outgoing.allSatisfy { $0 == id }
  }

  // MARK: Rounds

  private mutating func scheduleReadRound() {
    guard leadership.readDeadline == .distantFuture else { return }
    let earliest = leadership.lastReadRound.map { $0 + settings.readBatchInterval } ?? now
    leadership.readDeadline = max(now, earliest)
  }

  mutating func startReadRoundIfDue() {
    guard leadership.readDeadline <= now else { return }
    leadership.readDeadline = .distantFuture
    guard leadership.assignedReads < leadership.reads.count, mayAssignReads else { return }
    leadership.lastReadRound = now
    if settings.thriftInterval > .zero, sendThriftyRound() { return }
    sendHeartbeatRound(votersOnly: !configuration.isJoint)
  }

  /// Whether the commit index covers everything that was acknowledged before this term.
  private var mayAssignReads: Bool { commitIndex >= leadership.termStart || plays(.readBeforeFirstCommit) }

  /// Assigns the round that is starting to the reads that have none.
  mutating func assignReadsToRound() {
    guard mayAssignReads else { return }
    while leadership.assignedReads < leadership.reads.count {
      leadership.reads[leadership.assignedReads].round = leadership.round
      leadership.assignedReads += 1
    }
    leadership.readDeadline = .distantFuture
  }

  /// Answers the reads whose round a quorum has acknowledged.
  mutating func confirmReads(from slot: Int) {
    guard leadership.assignedReads > 0, progress[slot].acknowledgedRound >= leadership.reads[0].round else { return }
    confirmReads()
  }

  /// Releases the reads that the current configuration has confirmed; a smaller one may need no further responses.
  mutating func confirmReads() {
    guard leadership.assignedReads > 0 else { return }
    progress[id.slot].acknowledgedRound = leadership.round
    let confirmed = Round(reached { $0[$1].acknowledgedRound.rawValue })
    guard leadership.reads[0].round <= confirmed else { return }
    while leadership.assignedReads > 0, leadership.reads[0].round <= confirmed {
      leadership.assignedReads -= 1
      counters.roundReads += 1
      let read = leadership.reads.removeFirst()
      answer(read, index: read.index)
    }
    if settings.thriftInterval > .zero { markSpares(of: confirmed) }
  }

  /// Called on the first commit of the term, which gives the reads that arrived before it a valid read index.
  mutating func releaseReadsHeldForTerm() {
    for offset in leadership.assignedReads..<leadership.reads.count { leadership.reads[offset].index = commitIndex }
    guard leadership.assignedReads < leadership.reads.count else { return }
    if isAloneInQuorum {
      while !leadership.reads.isEmpty {
        let read = leadership.reads.removeFirst()
        answer(read, index: read.index)
      }
    } else {
      scheduleReadRound()
    }
  }

  mutating func answer(_ read: Leadership.PendingRead, index: LogIndex?) {
    if read.from == id {
      effects.reads.append(ReadOutcome(id: read.id, index: index))
    } else {
      send(ReadIndexResponse(term: term, id: read.id, index: index), to: read.from)
    }
  }
}
