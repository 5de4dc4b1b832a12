/// The core's quorum arithmetic, exposed for tools and tests that compare it with other implementations.
///
/// Voter IDs are arbitrary numbers. An ID in both halves is one voter, and duplicates within a half count once. As in
/// etcd's raft, a half without voters agrees with everything, and non-voters are never queried.
public struct QuorumTable: Sendable {
  /// The state of a vote (Raft thesis, 3.4; 4.3 for a joint configuration).
  public enum Vote: String, Hashable, Sendable, CaseIterable {
    /// A quorum granted its votes.
    case won
    /// No quorum can grant its votes any more.
    case lost
    /// The vote is undecided.
    case pending
  }

  /// The maximum number of voters in both halves combined.
  public static let largestCount = NodeID.largest.slot + 1

  private let names: [UInt64]
  private let quorum: Quorum

  /// Creates the table for a configuration; a joint one has an outgoing half. Returns nil if there are more voters than
  /// ``largestCount``.
  public init?(incoming: [UInt64], outgoing: [UInt64] = []) {
    let names = Set(incoming).union(outgoing).sorted()
    guard names.count <= QuorumTable.largestCount else { return nil }
    var nodes: [UInt64: NodeID] = [:]
    for (slot, name) in names.enumerated() { nodes[name] = NodeID(UInt32(slot)) }
    var configuration = Configuration(voters: incoming.compactMap { nodes[$0] })
    configuration.outgoing = Configuration(voters: outgoing.compactMap { nodes[$0] }).voters
    self.names = names
    quorum = Quorum(configuration)
  }

  /// The largest index that a quorum acknowledged, given each voter's acknowledged index (nil counts as zero). Returns
  /// nil if there are no voters, in which case every index is committed.
  public func committed(acknowledged index: (UInt64) -> LogIndex?) -> LogIndex? {
    guard !names.isEmpty else { return nil }
    return LogIndex(quorum.reached(.commit) { (index(names[$0]) ?? .zero).rawValue })
  }

  /// The state of a vote, given whether each voter granted it (nil for no response yet).
  public func vote(granted answer: (UInt64) -> Bool?) -> Vote {
    quorum.outcome { answer(names[$0]).map { $0 ? .granted : .refused } ?? .missing }
  }
}
