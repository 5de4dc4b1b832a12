import Raft
import RaftNodeConfig
import RaftReplica
import RaftRuntime
import RaftSystem
import RaftWire

/// A node's status in a group.
public struct ReplicaStatus: Hashable, Sendable {
  /// The node's current role; a node that is not a member is a follower.
  public var role: Role
  /// The node's current term.
  public var term: Term
  /// The leader, as far as the node knows.
  public var leader: NodeID?
  /// The index of the last command that the node has applied.
  public var appliedIndex: LogIndex
  /// The highest index that the node knows to be committed.
  public var commitIndex: LogIndex
  /// The voters and learners, as far as the node knows.
  public var configuration: Configuration
  /// Whether the node knows that it was removed. It then rejects commands and queries until it is added again.
  public var isRemoved = false
}

/// Membership and leadership. Any node accepts these calls.
extension Replica {
  /// Returns this node's status in a group.
  ///
  /// Throws ``ReplicaError`` if the node is not running.
  public func status(in group: GroupID = .first) async throws(ReplicaError) -> ReplicaStatus {
    try calls.check(group)
    var attempt = Attempt(.seconds(10))
    let node = try await calls.running(&attempt)
    guard case .status(let status) = await node.carryOut(.status, in: group, at: configuration.node) else {
      throw ReplicaError(.stopped)
    }
    let role = if case .member(let role) = status.part { role } else { Role.follower }
    return ReplicaStatus(
      role: role, term: status.term, leader: status.leader, appliedIndex: status.appliedIndex,
      commitIndex: status.commitIndex, configuration: status.configuration ?? Configuration(voters: []),
      isRemoved: status.isRemoved)
  }

  /// Adds a node to all groups. It must already be running, with ``ReplicaConfiguration/listen`` set to `address`. It
  /// joins as a learner and becomes a voter once it has caught up; if it does not catch up in time, it stays a learner.
  public func add(_ newcomer: NodeID, at address: String, within limit: Duration = .seconds(60))
    async throws(ReplicaError)
  {
    try await join(newcomer, at: address, .addVoter(newcomer), within: limit)
  }

  /// Adds a node like ``add(_:at:within:)``, as a witness: it votes and stores the log, but applies no command and serves no query.
  ///
  /// Throws ``ReplicaError/Reason/refused(_:)`` if witnesses alone could then commit.
  public func addWitness(_ newcomer: NodeID, at address: String, within limit: Duration = .seconds(60))
    async throws(ReplicaError)
  {
    try await join(newcomer, at: address, .addVoter(newcomer), addsWitness: true, within: limit)
  }

  /// Sets how many voters commit a command. Elections then need enough voters to meet every such quorum.
  ///
  /// Throws ``ReplicaError/Reason/refused(_:)`` if witnesses alone could then commit, or too few voters are reachable.
  public func setCommitQuorum(_ quorum: CommitQuorum, within limit: Duration = .seconds(30)) async throws(ReplicaError)
  {
    try await reachInAllGroups(.commitQuorum(quorum), Attempt(limit))
  }

  /// Replaces a voter, alive or dead, in all groups with a node that runs as for ``add(_:at:within:)``. The new node catches up as a
  /// learner, and then takes over the vote. The old node may be shut down when this returns. The successor of a
  /// witness is a witness.
  ///
  /// Throws ``ReplicaError/Reason/refused(_:)`` if that would leave fewer voters than there were when the call began,
  /// as when the new node has replaced another voter.
  public func replace(
    _ voter: NodeID, with newcomer: NodeID, at address: String, within limit: Duration = .seconds(60)
  ) async throws(ReplicaError) {
    try await join(newcomer, at: address, .replace(voter, with: newcomer), within: limit)
  }

  /// Removes a node from all groups. A leader transfers leadership first. The node may be shut down when this returns.
  ///
  /// Throws ``ReplicaError/Reason/refused(_:)`` if no majority of the remaining voters is reachable, or if a concurrent
  /// change has reduced the voters that would remain.
  public func remove(_ member: NodeID, within limit: Duration = .seconds(30)) async throws(ReplicaError) {
    try await remove(member, force: false, within: limit)
  }

  /// Removes a node like ``remove(_:within:)``, and with `force` even if that leaves no reachable majority.
  public func remove(_ member: NodeID, force: Bool, within limit: Duration = .seconds(30)) async throws(ReplicaError) {
    try await reachInAllGroups(.remove(member), isForced: force, Attempt(limit))
  }

  private func join(
    _ newcomer: NodeID, at address: String, _ goal: MembershipGoal, addsWitness: Bool? = nil, within limit: Duration
  )
    async throws(ReplicaError)
  {
    var attempt = Attempt(limit)
    let place = try configuration.place(address, "address", isPublic: false)
    let peer = PeerAddress(
      node: NodeIntroduction(node: newcomer, incarnation: 0, role: .voter, locality: Locality(0), site: "local"),
      host: place.host, port: place.port)
    let node = try await calls.running(&attempt)
    _ = await node.carryOut(.introduce([peer]), at: configuration.node)
    try await reachInAllGroups(goal, addsWitness: addsWitness, attempt)
  }

  /// Drives all groups to a membership goal, a few at a time, and stops at the first error.
  private func reachInAllGroups(
    _ goal: MembershipGoal, isForced: Bool = false, addsWitness: Bool? = nil, _ attempt: Attempt
  )
    async throws(ReplicaError)
  {
    var attempt = attempt
    var numbers = 0..<configuration.groups
    // The first group decides between conflicting calls. Otherwise each could win in some of the groups.
    if goal.retiring != nil {
      try await reach(goal, isForced: isForced, addsWitness: addsWitness, in: .first, &attempt)
      numbers.removeFirst()
    }
    let atOnce = 64
    let error = await withTaskGroup(of: ReplicaError?.self) { tasks -> ReplicaError? in
      for number in numbers {
        if number - numbers.lowerBound >= atOnce, let error = (await tasks.next()).flatMap({ $0 }) {
          tasks.cancelAll()
          return error
        }
        tasks.addTask { [attempt] in
          var attempt = attempt
          do throws(ReplicaError) {
            try await self.reach(
              goal, isForced: isForced, addsWitness: addsWitness, in: GroupID(UInt16(number)), &attempt)
            return nil
          } catch {
            return error
          }
        }
      }
      for await case let error? in tasks {
        tasks.cancelAll()
        return error
      }
      return nil
    }
    if let error { throw error }
  }

  /// Replaces this member's ``ReplicaConfiguration/priority`` until it restarts.
  public func setPriority(_ priority: UInt8, within limit: Duration = .seconds(10)) async throws(ReplicaError) {
    var attempt = Attempt(limit)
    let node = try await calls.running(&attempt)
    if case .refused(let refusal) = await node.carryOut(.setPriority(priority), in: .first, at: configuration.node) {
      throw ReplicaError(.refused("\(refusal)"))
    }
  }

  /// Transfers leadership to another voter, and waits until it is the leader. A voter with a higher priority takes it back.
  public func transferLeadership(
    to target: NodeID, in group: GroupID = .first, within limit: Duration = .seconds(10)
  ) async throws(ReplicaError) {
    try calls.check(group)
    var attempt = Attempt(limit)
    try await transferLeadership(to: target, in: group, &attempt)
  }

  private func transferLeadership(
    to target: NodeID, in group: GroupID, _ attempt: inout Attempt
  ) async throws(ReplicaError) {
    let settings = try configuration.nodeConfiguration().group.settings
    var transfers = TransferAttempts()
    while true {
      let status = try await leaderStatus(in: group, &attempt)
      if status.node.node == target { return }
      guard transfers.isDue(at: MonotonicClock.now) else {
        try await attempt.pause()
        continue
      }
      let node = try await calls.running(&attempt)
      if case .refused(let refusal) = await node.carryOut(
        .transferLeadership(to: target), in: group, at: status.node.node)
      {
        switch refusal {
        case .transfer(.notLeader), .transfer(.alreadyTransferring): break
        default: throw ReplicaError(.refused("\(refusal)"))
        }
      } else {
        attempt.mayHaveHappened = true
        transfers.record(target, settings, at: MonotonicClock.now)
      }
      try await attempt.pause()
    }
  }

  /// The leader's status, once a leader responds.
  private func leaderStatus(in group: GroupID, _ attempt: inout Attempt) async throws(ReplicaError) -> NodeStatus {
    while true {
      let node = try await calls.running(&attempt)
      if case .status(let own) = await node.carryOut(.status, in: group, at: configuration.node),
        let leader = own.leader,
        case .status(let status) = await node.carryOut(.status, in: group, at: leader), status.part == .leader
      {
        return status
      }
      try await attempt.pause()
    }
  }

  /// Runs the ``MembershipProcedure`` in one group, until the attempt's deadline.
  private func reach(
    _ goal: MembershipGoal, isForced: Bool, addsWitness: Bool?, in group: GroupID, _ attempt: inout Attempt
  )
    async throws(ReplicaError)
  {
    var procedure = MembershipProcedure(
      goal, settings: try configuration.nodeConfiguration().group.settings, timeout: nil, isForced: isForced,
      floor: .intended, addsWitness: addsWitness, at: MonotonicClock.now)
    var leader: NodeID?
    var lastAsked: NodeID?
    while true {
      let node = try await calls.running(&attempt)
      let view = await view(of: group, from: node, leader: &leader)
      // A leader steps down when a forced change has cost it the quorum.
      if isForced, view == nil, let lastAsked,
        case .status(let status) = await node.carryOut(.status, in: group, at: lastAsked),
        status.configuration.map(goal.isReached) == true
      {
        return
      }
      var order: AdminOperation?
      switch procedure.nextStep(view, at: MonotonicClock.now) {
      case .wait: break
      case .propose(let change): order = .change(change, expecting: view?.configuration)
      case .transferLeadership(let successor): order = .transferLeadership(to: successor, isRetiring: true)
      case .done: return
      case .failed(let failure): throw ReplicaError(.refused("\(failure)"))
      }
      if let order, let view {
        lastAsked = view.leader
        if case .refused(let refusal) = await node.carryOut(order, in: group, at: view.leader) {
          guard refusal.isFromRaft else { throw ReplicaError(.refused("\(refusal)")) }
        } else {
          attempt.mayHaveHappened = true
        }
      }
      try await attempt.pause()
    }
  }

  /// Collects the statuses of the leader and its active peers. `leader` is the last known leader, since a removed node
  /// no longer learns of leader changes.
  private func view(of group: GroupID, from node: RunningNode, leader: inout NodeID?) async -> GroupView? {
    @Sendable func status(of member: NodeID) async -> NodeStatus? {
      if case .status(let status) = await node.carryOut(.status, in: group, at: member) { status } else { nil }
    }
    var found: NodeStatus?
    if let leader { found = await status(of: leader) }
    if found?.part != .leader {
      leader = found?.leader
      if leader == nil { leader = await status(of: configuration.node)?.leader }
      if let leader { found = await status(of: leader) }
    }
    guard let found, found.part == .leader else { return nil }
    let others = await withTaskGroup(of: NodeStatus?.self) { tasks in
      for member in found.activePeers { tasks.addTask { await status(of: member) } }
      var others: [NodeStatus] = []
      for await case let status? in tasks { others.append(status) }
      return others
    }
    return GroupView(leader: found, others: others)
  }
}
