/// A read that asks voters instead of the leader (elastic protocol, 5.6).
struct QuorumRead: Sendable {
  var id: ReadID
  var asked: [NodeID]
  var since: Instant
  var replies: [(from: NodeID, said: QuorumReadResponse)] = []
  /// The bound from a quorum's responses; nil until a quorum has responded.
  var bound: Bound?

  /// The highest last index and term in a quorum. The read is served once the state reaches the index or a later term.
  struct Bound: Sendable {
    var index: LogIndex
    var term: Term
  }
}

/// Quorum reads: a read index from the nearest election quorum.
///
/// A write that completed before the read started is in a commit quorum's logs, so one responding voter has it, and that
/// voter's last index and term are no lower. Later entries may never commit, but an entry of a higher term can only
/// follow everything committed before it.
///
/// Removed voters must not form a quorum of their own. So only responses that name the same configuration count
/// together, and a voter names none once its log holds a change. A commit quorum of this configuration commits the next one,
/// and includes a responder. The previous configuration commits nothing without a responder either, since consecutive
/// configurations overlap. So the observer need not know the voters itself.
extension ObserverNode {
  mutating func askQuorum(_ id: ReadID) {
    let asked = knownVoters.isEmpty ? sources.members : knownVoters
    guard !asked.isEmpty else { return askLeader(id) }
    quorumReads.append(QuorumRead(id: id, asked: asked, since: now))
    for node in asked { send(.quorumReadRequest(QuorumReadRequest(id: id)), to: node) }
  }

  mutating func handleQuorumRead(_ message: QuorumReadResponse, from: NodeID) {
    guard let index = quorumReads.firstIndex(where: { $0.id == message.id }) else { return }
    var read = quorumReads[index]
    guard case .none = read.bound, read.asked.contains(from), !read.replies.contains(where: { $0.from == from })
    else { return }
    read.replies.append((from, message))
    quorumReads[index] = read
    if let configuration = message.configuration {
      let agreeing = read.replies.filter { $0.said.configuration == configuration && configuration.isVoter($0.from) }
      if agreeing.count >= commitQuorum(of: configuration).size(.election, of: configuration.voters.count) {
        knownVoters = configuration.voters
        return setBound(ofReadAt: index, from: agreeing.map(\.said))
      }
    }
    #if Mutants
      if trustsAnyVoter, !knownVoters.isEmpty, read.replies.count >= read.asked.count / 2 + 1 {
        return setBound(ofReadAt: index, from: read.replies.map(\.said))
      }
    #endif
    if read.replies.count == read.asked.count { askLeaderAfterAll(forReadAt: index) }
  }

  private func commitQuorum(of configuration: Configuration) -> CommitQuorum {
    #if Mutants
      if ignoresCommitQuorum { return .majority }
    #endif
    return configuration.commitQuorum
  }

  private mutating func setBound(ofReadAt index: Int, from said: [QuorumReadResponse]) {
    var bound = QuorumRead.Bound(index: .zero, term: .zero)
    for response in said {
      bound.index = max(bound.index, response.last)
      bound.term = max(bound.term, response.term)
    }
    quorumReads[index].bound = bound
    resolveQuorumRead()
  }

  /// Gives each read its index once the state reflects everything that its quorum may have acknowledged.
  mutating func resolveQuorumRead() {
    var index = 0
    while index < quorumReads.count {
      if let bound = quorumReads[index].bound, last.index >= bound.index || last.term > bound.term {
        effects.reads.append(ReadOutcome(id: quorumReads.remove(at: index).id, index: last.index))
        readIndexDue = .distantFuture
      } else {
        index += 1
      }
    }
  }

  /// Falls back to the leader for reads that timed out, because voters are silent or the configuration is changing.
  mutating func giveUpQuorum() {
    while let read = quorumReads.first, now >= read.since + settings.sourceTimeout { askLeaderAfterAll(forReadAt: 0) }
  }

  private mutating func askLeaderAfterAll(forReadAt index: Int) {
    knownVoters = []
    askLeader(quorumReads.remove(at: index).id)
  }
}
