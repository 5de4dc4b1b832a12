/// A group's voters and learners, with joint consensus for membership changes (Raft thesis, 4.3).
///
/// While joint, agreement needs a quorum of `voters` and a quorum of `outgoing`. All lists are sorted and hold no
/// duplicates.
public struct Configuration: Hashable, Sendable {
  /// The voters; while joint, those of the new configuration.
  public internal(set) var voters: [NodeID]
  /// The voters of the old configuration while joint; empty otherwise.
  public internal(set) var outgoing: [NodeID]
  /// Members that receive the log and do not vote.
  public internal(set) var learners: [NodeID]
  /// Voters of the old configuration that become learners when the joint configuration is left.
  public internal(set) var learnersNext: [NodeID]
  /// The members that store the log but have no state machine. A member is one from its addition to its removal.
  public internal(set) var witnesses: [NodeID] = []
  /// How many of `voters` commit an entry.
  public internal(set) var commitQuorum = CommitQuorum.majority
  /// The same for `outgoing`.
  public internal(set) var outgoingCommitQuorum = CommitQuorum.majority
  /// Whether the leader leaves the joint configuration by itself once it is applied.
  public internal(set) var leavesAutomatically: Bool

  /// A configuration that is not joint.
  public init(voters: [NodeID], learners: [NodeID] = []) {
    self.voters = Array(Set(voters)).sorted()
    self.learners = Array(Set(learners).subtracting(voters)).sorted()
    outgoing = []
    learnersNext = []
    leavesAutomatically = false
  }

  /// A configuration that is not joint, with witnesses among its members or another commit quorum. Check its ``safetyProblem``.
  public init(voters: [NodeID], learners: [NodeID] = [], witnesses: [NodeID], commitQuorum: CommitQuorum = .majority) {
    self.init(voters: voters, learners: learners)
    (self.witnesses, self.commitQuorum) = (members.filter(witnesses.contains), commitQuorum)
  }

  /// Creates a decoded configuration. The caller must validate it.
  package init(
    voters: [NodeID], outgoing: [NodeID], learners: [NodeID], learnersNext: [NodeID], leavesAutomatically: Bool,
    witnesses: [NodeID] = [], commitQuorums: (CommitQuorum, outgoing: CommitQuorum) = (.majority, .majority)
  ) {
    self.witnesses = witnesses
    (commitQuorum, outgoingCommitQuorum) = commitQuorums
    self.voters = voters
    self.outgoing = outgoing
    self.learners = learners
    self.learnersNext = learnersNext
    self.leavesAutomatically = leavesAutomatically
  }

  /// Whether the group is between two configurations.
  public var isJoint: Bool { !outgoing.isEmpty }

  /// Whether the node is a member without a state machine.
  public func isWitness(_ node: NodeID) -> Bool { witnesses.contains(node) }

  /// Whether the node votes in either half, and has a state machine.
  public func isFullVoter(_ node: NodeID) -> Bool { isVoter(node) && !isWitness(node) }

  /// Why these voters could lose acknowledged writes; nil if they cannot.
  public var safetyProblem: String? {
    let (count, needed) = (voters.count(where: isWitness), commitQuorum.size(.commit, of: voters.count))
    guard count >= needed else { return nil }
    return
      "\(count) of \(voters.count) voters would be \(count == 1 ? "a witness" : "witnesses") and \(needed) would commit a write, "
      + "which no voter with a state machine would then need to have"
  }

  /// Whether it has witnesses or a commit quorum.
  package var isExtended: Bool { !witnesses.isEmpty || commitQuorum != .majority || outgoingCommitQuorum != .majority }

  /// A witness's snapshots name it as one even before its addition and after its removal, so that their empty state is never
  /// taken for the group's.
  func marking(witness node: NodeID) -> Configuration {
    var marked = self
    if !isWitness(node) { marked.witnesses = (witnesses + [node]).sorted() }
    return marked
  }

  /// The configuration without such a mark.
  var unmarked: Configuration {
    var plain = self
    if !witnesses.isEmpty { plain.witnesses = members.filter(isWitness) }
    return plain
  }
}
