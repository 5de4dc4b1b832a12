import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Several Raft groups in one simulation. A node belongs to one group, and node IDs are assigned as nodes are added,
/// regardless of group. The first group exists from the start.
extension Simulation {
  /// The group of a member, or the group that a node of the fleet serves.
  package func group(of node: NodeID) -> GroupID { machines[node.slot].group }

  /// A group's members, ordered by node ID; departed ones are included until they are released.
  package func members(of group: GroupID) -> [NodeID] { Array(groups[group.slot].members) }

  /// The configuration in force at a group's leader, or else at the running member that has applied most.
  package func configuration(of group: GroupID) -> Configuration {
    let members = groups[group.slot].members
    func rank(_ node: NodeID) -> (Int, LogIndex) { (status(node) == .running ? 1 : 0, appliedIndex(of: node)) }
    let furthest = members.max { rank($0) < rank($1) }
    return (leader(of: group) ?? furthest).map { configuration(of: $0) } ?? Configuration(voters: [])
  }

  @inline(never)
  mutating func sampleCommitIndex(of group: GroupID) {
    // Raft needs an election timeout to be longer than a round trip, and the hops of a feed tree are local.
    let interval = max(.seconds(1), setup.raft.electionTimeout.lowerBound)
    let (older, newer) = (groups[group.slot].commits.newer, groups[group.slot].highestCommitIndex(machines))
    groups[group.slot].commits = RecentCommits(
      older: older, newer: newer, nextSample: now + interval, interval: interval)
  }

  /// Adds a group whose voters are new machines, and makes one of them campaign immediately.
  ///
  /// - Parameters:
  ///   - nodes: The voters' machines, at least one.
  ///   - site: The initial leader's site. The first voter there campaigns, or else the group's first voter.
  /// - Returns: The group's ID.
  /// - Throws: ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints, or a ``SimulationLimit``.
  package mutating func addGroup(_ nodes: [SimulationSetup.Node], ledFrom site: SiteID) throws -> GroupID {
    let (group, voters) = try addLeaderlessGroup(nodes)
    campaign(voters.first { machines[$0.slot].site == site } ?? voters[0])
    return group
  }

  mutating func addLeaderlessGroup(_ nodes: [SimulationSetup.Node]) throws -> (group: GroupID, voters: [NodeID]) {
    precondition(!nodes.isEmpty, "a group needs a voter")
    guard groups.count <= Int(UInt16.max) else { throw SimulationLimit.groups }
    let group = GroupID(UInt16(groups.count))
    groups.append(Group())
    groupIDs.append(group)
    let voters = slots.nextIDs(nodes.count, in: group, slotCount: machineCount)
    for node in nodes { _ = try addMachine(node, configuration: Configuration(voters: voters), to: group) }
    for slot in clients.indices { introduce(group, toClients: slot) }
    return (group, voters)
  }

  /// Makes a member that knows no leader campaign immediately; false if it is not running.
  @discardableResult
  package mutating func campaign(_ node: NodeID) -> Bool {
    guard node.slot < machineCount, machines[node.slot].status == .running else { return false }
    machines[node.slot].process.server.campaign(at: machines[node.slot].clock.local(now))
    endTurn(node.slot)
    return true
  }

  /// Transfers a group's leadership to its first running voter at a site. Returns false if there is no such voter or no leader,
  /// or the leader is already there or transferring. The transfer can time out.
  @discardableResult
  package mutating func moveLeadership(of group: GroupID, to site: SiteID) -> Bool {
    guard let leader = leader(of: group), machines[leader.slot].site != site else { return false }
    let target = configuration(of: leader).voters.first {
      machines[$0.slot].site == site && machines[$0.slot].status == .running
    }
    guard let target else { return false }
    return (try? transferLeadership(from: leader, to: target)) != nil
  }

  /// Terminates a group's machines; false if it is already removed, or while keys are routed or being moved to it
  /// (``scaleIn(_:from:)`` moves them first). The first group cannot be removed: the fleet serves it, and clients start
  /// with it.
  @discardableResult
  package mutating func removeGroup(_ group: GroupID) -> Bool {
    guard group != .first, !groups[group.slot].isRemoved, !router.groups.contains(group),
      !resharder.isMoving(to: group)
    else { return false }
    if let leader = leader(of: group) { report(groups[group.slot].tracker.lost(leader, cause: .removal, at: now)) }
    for node in groups[group.slot].members {
      crash(node)
      slots.depart(node)
    }
    groupIDs.removeAll { $0 == group }
    groups[group.slot].isRemoved = true
    return true
  }
}
