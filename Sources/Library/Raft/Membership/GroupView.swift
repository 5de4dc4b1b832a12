/// What a ``MembershipProcedure`` sees of a group: the leader's status, and the status of each member that replied.
package struct GroupView: Sendable {
  /// A member as the leader knows it.
  package struct Member: Sendable {
    package var node: NodeID
    /// The last entry known to be durable there.
    package var match: LogIndex
    /// Whether the leader heard from it recently.
    package var isActive: Bool
    /// The time since its last reply, or zero unless it has missed a heartbeat; nil if that is unknown.
    package var silence: TimeSpan?
    /// How many bytes of a snapshot it has received; nil unless it is being sent one.
    package var snapshotBytes: Int?
    /// Whether its writes take much longer than the others'. A real node's status does not say.
    package var hasSlowStorage = false

    package init(node: NodeID, match: LogIndex, isActive: Bool, snapshotBytes: Int? = nil) {
      self.node = node
      self.match = match
      self.isActive = isActive
      self.snapshotBytes = snapshotBytes
    }
  }

  /// A member's own status. A node applies a configuration only once the commit of its entry is durable on that node.
  package struct Report: Sendable {
    package var configuration: Configuration
    package var appliedIndex: LogIndex
    /// False if its machine is about to be shut down, or its disk is unhealthy.
    package var isFitToLead: Bool
    /// False if its disk is full or stalled, so that as a leader it would reject clients' writes, or if it is a witness with a gap.
    package var acceptsWrites = true
    /// Whether its machine is about to be shut down.
    package var isLeaving = false
    /// The time until then, if the host knows it.
    package var timeLeft = TimeSpan.zero
    /// The last entry that its snapshot covers. A witness has none of those.
    package var snapshotIndex = LogIndex.zero
    /// See ``RaftNode/lastOnAllFullVoters``.
    package var lastOnAllFullVoters = LogIndex.zero

    package init(configuration: Configuration, appliedIndex: LogIndex, isFitToLead: Bool) {
      self.configuration = configuration
      self.appliedIndex = appliedIndex
      self.isFitToLead = isFitToLead
    }
  }

  package var leader: NodeID
  package var term: Term
  /// The configuration that the leader has applied.
  package var configuration: Configuration
  /// The end of the leader's log.
  package var lastIndex: LogIndex
  /// All members, the leader included.
  package var members: [Member]
  /// By member, the leader included.
  package var reports: [NodeID: Report] = [:]
  /// The other voters in the order in which they should succeed the leader; empty if it does not say.
  package var successors: [NodeID] = []
  /// Whether another change is known to be in flight.
  package var isChangePending = false
  /// Whether the leader rejects writes because a witness's log is full.
  package var isWitnessFull = false

  package init(leader: NodeID, term: Term, configuration: Configuration, lastIndex: LogIndex, members: [Member]) {
    self.leader = leader
    self.term = term
    self.configuration = configuration
    self.lastIndex = lastIndex
    self.members = members
  }

  /// A voter's place among the ``successors``; lower is better.
  package func rank(of node: NodeID) -> Int { successors.firstIndex(of: node) ?? successors.count }

  func member(_ node: NodeID) -> Member? { members.first { $0.node == node } }

  /// Whether the leader has heard from a member recently and the member has just replied. The first condition alone
  /// still holds for a while after a crash, and the second alone holds for a node that is partitioned from the leader.
  func isReachable(_ node: NodeID) -> Bool { reports[node] != nil && member(node)?.isActive == true }

  /// Whether a change would leave too little once the voters with a notice are gone: no quorum, or no voter that could serve as the
  /// leader, although the present configuration has one.
  func leavesTooFewStaying(in next: Configuration) -> Bool {
    func stays(_ node: NodeID) -> Bool { isReachable(node) && reports[node]?.isLeaving == false }
    func hasLeader(_ configuration: Configuration) -> Bool {
      configuration.voters.contains { configuration.isFullVoter($0) && stays($0) && reports[$0]?.acceptsWrites == true }
    }
    return configuration.isQuorum(where: stays) && !next.isQuorum(where: stays)
      || hasLeader(configuration) && !hasLeader(next)
  }

  /// How many entries the voters of a configuration have on only one disk, because their witnesses do not reach back to the
  /// second full voter; and that voter. Nil if there are none.
  func gap(in configuration: Configuration) -> (entries: Int, behind: NodeID)? {
    let full = members.filter { configuration.voters.contains($0.node) && !configuration.isWitness($0.node) }
    let witnesses = configuration.voters.filter { configuration.isWitness($0) && isReachable($0) }
    guard let second = full.sorted(by: { $0.match > $1.match }).dropFirst().first,
      let dropped = witnesses.compactMap({ reports[$0]?.snapshotIndex }).min()
    else { return nil }
    let match = reports.values.map(\.lastOnAllFullVoters).reduce(second.match, max)
    return dropped > match ? (dropped - match, second.node) : nil
  }
}

extension GroupView {
  /// The view of a leader, without reports; for hosts with direct access to the node.
  package init(leader node: RaftNode) {
    let members = node.configuration.members.map { id in
      guard let progress = node.memberProgress(of: id) else {
        return Member(node: id, match: node.durableIndex, isActive: true)
      }
      var member = Member(node: id, match: progress.match, isActive: node.hasRecentReply(from: id))
      if case .snapshot(_, let received) = progress.replication { member.snapshotBytes = received }
      member.silence = node.silence(of: id)
      member.hasSlowStorage = node.state.hasSlowStorage(id.slot)
      return member
    }
    self.init(
      leader: node.id, term: node.term, configuration: node.configuration, lastIndex: node.lastPosition.index,
      members: members)
    (isChangePending, successors) = (!node.pendingConfigurations.isEmpty, node.successors)
    isWitnessFull = node.isWitnessFull
  }
}

extension GroupView.Report {
  /// The report of a local node.
  package init(of node: RaftNode) {
    self.init(
      configuration: node.reportedConfiguration, appliedIndex: node.appliedIndex,
      isFitToLead: !node.isWitness && !node.isLeaving && node.storageCondition == .sound
        && !node.ownSpeed.isSlow(node.state))
    acceptsWrites = node.storageCondition == .sound && !node.hasWitnessGap
    isLeaving = node.isLeaving
    snapshotIndex = node.plays(.witnessHidesGap) ? .zero : node.snapshot.last.index
    lastOnAllFullVoters = node.lastOnAllFullVoters
  }
}
