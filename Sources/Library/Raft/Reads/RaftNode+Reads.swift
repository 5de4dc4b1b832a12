/// Linearizable reads without a log entry: connects the ``ReadQueue`` and the ``LeaderLease`` to messages and rounds.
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
    if role == .leader, message.term <= term {
      admitRead(message.id, from: from)
    } else {
      answer(message.id, of: from, index: nil)
    }
  }

  mutating func onReadIndexResponse(_ message: ReadIndexResponse, from: NodeID) {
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
    // The requester will wait until it has applied this index.
    if from != self.id { hurryForReader() }
    if !leadership.reads.isOpen {
      counters.readsHeldForTerm += 1
    } else if isAloneInQuorum || holdsLease || plays(.readWithoutRound) {
      if !isAloneInQuorum { counters.leaseReads += 1 }
      return answer(id, of: from, index: commitIndex)
    }
    leadership.reads.append(id, from: from, index: commitIndex)
    leadership.reads.scheduleRound(interval: settings.readBatchInterval, at: now)
  }

  @inline(__always)
  var isAloneInQuorum: Bool {
    configuration.voters.count == 1 && configuration.voters[0] == id && configuration.outgoing.allSatisfy { $0 == id }
  }

  mutating func startReadRound() {
    if settings.thriftInterval > .zero, sendThriftyRound() { return }
    sendHeartbeatRound(votersOnly: !configuration.isJoint)
  }

  /// Answers the reads that the current configuration has confirmed; a smaller one may need no further responses.
  mutating func confirmReads() {
    guard leadership.reads.hasRoundInFlight else { return }
    progress[id.slot].acknowledgedRound = state.round
    let confirmed = Round(state.quorum.reached(.commit) { state.progress[$0].acknowledgedRound.rawValue })
    guard leadership.reads.awaits(confirmed) else { return }
    while let read = leadership.reads.removeRead(confirmedBy: confirmed) {
      counters.roundReads += 1
      answer(read.id, of: read.from, index: read.index)
    }
    if settings.thriftInterval > .zero {
      leadership.thrift.recordConfirmation(of: confirmed, isLast: !leadership.reads.hasRoundInFlight, state)
    }
  }

  /// Called on the first commit of the term.
  mutating func releaseReadsHeldForTerm() {
    leadership.reads.open(at: commitIndex)
    while isAloneInQuorum, let read = leadership.reads.removeFirst() {
      answer(read.id, of: read.from, index: read.index)
    }
    leadership.reads.scheduleRound(interval: settings.readBatchInterval, at: now)
  }

  mutating func answer(_ read: ReadID, of requester: NodeID, index: LogIndex?) {
    if requester == id {
      effects.reads.append(ReadOutcome(id: read, index: index))
    } else {
      send(ReadIndexResponse(term: term, id: read, index: index), to: requester)
    }
  }

  // MARK: The leader lease

  /// Counts a follower's promise from the time that its round was sent. Followers state their own promises, because
  /// their settings may differ from the leader's.
  mutating func extendLease(from slot: Int, by response: HeartbeatResponse) {
    guard case .lease(let drift) = settings.readConfirmation, response.round <= state.round,
      let sent = leadership.lease.sendTime(of: response.round)
    else { return }
    let duration = min(response.leasePromise, settings.leasePromise).shortened(byDrift: drift)
    leadership.lease.recordPromise(of: slot, until: (plays(.leaseFromReceipt) ? now : sent) + duration)
  }

  /// Whether reads need no round.
  @inline(__always)
  private var holdsLease: Bool {
    settings.leasePromise > .zero
      && ((state.transfer == nil && leadership.lease.timeoutNowIndex == nil) || plays(.leaseDuringTransfer))
      && now < leadership.lease.expiry(state)
  }

  /// The lease when this node's clock shows `now`; nil unless the node leads with leases. Copies the node.
  package func lease(at now: Instant) -> LeaseStatus? {
    guard role == .leader, fault == nil, settings.leasePromise > .zero else { return nil }
    var node = self
    node.observe(now)
    let promisers = peers.filter { leadership.lease.hasPromise(of: $0, at: node.now) }.map(NodeID.init(slot:))
    return LeaseStatus(holder: id, term: term, promisers: promisers, isValid: node.holdsLease)
  }
}
