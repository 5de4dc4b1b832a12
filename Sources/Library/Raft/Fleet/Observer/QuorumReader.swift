/// Quorum reads: a read index from the nearest election quorum instead of the leader (elastic protocol, 5.6).
///
/// A write that completed before the read started is in a commit quorum's logs, so one responding voter has it, and that
/// voter's last index and term are no lower. Later entries may never commit, but an entry of a higher term can only
/// follow everything committed before it.
///
/// Removed voters must not form a quorum of their own. So only responses that name the same configuration count
/// together, and a voter names none once its log holds a change. A commit quorum of this configuration commits the next one,
/// and includes a responder. The previous configuration commits nothing without a responder either, since consecutive
/// configurations overlap. So the observer need not know the voters itself.
struct QuorumReader: Sendable {
  private struct Read: Sendable {
    var id: ReadID
    var asked: [NodeID]
    var since: Instant
    var replies: [(from: NodeID, said: QuorumReadResponse)] = []
    /// The highest last index and term in a quorum's responses; nil until a quorum has responded.
    var bound: (index: LogIndex, term: Term)?
  }

  /// The reads that wait, oldest first.
  private var reads: ContiguousArray<Read> = []
  /// The voters as of the last successful read.
  private(set) var knownVoters: [NodeID] = []
  #if Mutants
    /// A mutant: counts any majority of the voters asked as a quorum, whatever configuration they report.
    var trustsAnyVoter = false
    /// See ``Mutant/quorumReadByMajority``.
    var ignoresCommitQuorum = false
  #endif

  /// Starts a read, and returns the nodes to ask. If there are none, the read has not started.
  mutating func begin(_ id: ReadID, members: @autoclosure () -> [NodeID], at now: Instant) -> [NodeID] {
    let asked = knownVoters.isEmpty ? members() : knownVoters
    if !asked.isEmpty { reads.append(Read(id: id, asked: asked, since: now)) }
    return asked
  }

  /// Counts a response. Returns the read if all nodes have responded without forming a quorum.
  mutating func receive(_ response: QuorumReadResponse, from: NodeID) -> ReadID? {
    guard let index = reads.firstIndex(where: { $0.id == response.id }), reads[index].bound == nil,
      reads[index].asked.contains(from), !reads[index].replies.contains(where: { $0.from == from })
    else { return nil }
    reads[index].replies.append((from, response))
    if let quorum = quorum(of: reads[index], in: response.configuration) {
      reads[index].bound = (quorum.reduce(.zero) { max($0, $1.last) }, quorum.reduce(.zero) { max($0, $1.term) })
      return nil
    }
    return reads[index].replies.count == reads[index].asked.count ? giveUp(at: index) : nil
  }

  /// Removes the oldest read for which a state reflects everything that its quorum may have acknowledged.
  mutating func removeRead(coveredBy last: LogPosition) -> ReadID? {
    let index = reads.firstIndex { $0.bound.map { last.index >= $0.index || last.term > $0.term } ?? false }
    return index.map { reads.remove(at: $0).id }
  }

  /// Removes the oldest read if it timed out, because voters are silent or the configuration is changing.
  mutating func removeRead(olderThan timeout: TimeSpan, at now: Instant) -> ReadID? {
    guard let read = reads.first, now >= read.since + timeout else { return nil }
    return giveUp(at: 0)
  }

  private mutating func quorum(of read: Read, in configuration: Configuration?) -> [QuorumReadResponse]? {
    if let configuration {
      let agreeing = read.replies.filter { $0.said.configuration == configuration && configuration.isVoter($0.from) }
      if agreeing.count >= commitQuorum(of: configuration).size(.election, of: configuration.voters.count) {
        knownVoters = configuration.voters
        return agreeing.map(\.said)
      }
    }
    #if Mutants
      if trustsAnyVoter, !knownVoters.isEmpty, read.replies.count >= read.asked.count / 2 + 1 {
        return read.replies.map(\.said)
      }
    #endif
    return nil
  }

  private func commitQuorum(of configuration: Configuration) -> CommitQuorum {
    #if Mutants
      if ignoresCommitQuorum { return .majority }
    #endif
    return configuration.commitQuorum
  }

  private mutating func giveUp(at index: Int) -> ReadID {
    knownVoters = []
    return reads.remove(at: index).id
  }
}
