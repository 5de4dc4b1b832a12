import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// A group's commit index of a while ago: a node that keeps up has applied that much, however many entries are in flight.
struct RecentCommits: Sendable {
  /// The commit index between one and two sampling intervals ago.
  var older = LogIndex.zero
  var newer = LogIndex.zero
  var nextSample = Instant.zero
}

/// Whether nodes are still fetching state.
extension Simulation {
  /// Whether a running node that reaches its group is still receiving a snapshot or a backlog of entries, clients still
  /// avoid such a node after timeouts, a node is ejected from a duty, or keys are being moved. Stays true permanently
  /// if a node can never keep up.
  package var isCatchingUp: Bool {
    if isRegrouping { return true }
    for group in groupIDs {
      let leader = runningLeader(of: group)
      if let leader, machines[leader.slot].process.ejections.contains(where: { $0.duty != .leader }) {
        return true
      }
      let due = leader.map { max(groups[group.slot].commits.older, firstIndex(of: $0).previous) } ?? .zero
      for node in replicas(of: group) where machines[node.slot].status == .running {
        let (applied, incoming) = replicationProgress(of: node)
        if isFleet(node), incoming != nil { return true }
        if applied < due || incoming != nil, let leader, canReplicate(to: node, from: leader) { return true }
      }
    }
    for slot in clients.indices {
      for node in clients[slot].avoidedReplicas(at: now) where !isCut(clientEndpoints[slot], endpoint(of: node)) {
        if let leader = runningLeader(of: group(of: node)), canReplicate(to: node, from: leader) { return true }
      }
    }
    return false
  }

  /// Whether an observer is fed from another site, although a member at its own could do that.
  package var hasRemoteFeed: Bool {
    for node in fleet where machines[node.slot].status == .running {
      guard case .observer(let server) = machines[node.slot].process, let source = server.pointee.node.source,
        site(of: source) != site(of: node)
      else { continue }
      if possibleSources(of: node).contains(where: { site(of: $0) == site(of: node) }) { return true }
    }
    return false
  }

  /// Whether two observers at a site without members are fed from other sites, although one could feed the other.
  package var hasDuplicateFeed: Bool {
    var fedSites: Set<SiteID> = []
    for node in fleet where machines[node.slot].status == .running && !possibleSources(of: node).isEmpty {
      guard case .observer(let server) = machines[node.slot].process, let source = server.pointee.node.source,
        site(of: source) != site(of: node),
        !possibleSources(of: node).contains(where: { site(of: $0) == site(of: node) })
      else { continue }
      if !fedSites.insert(site(of: node)).inserted { return true }
    }
    return false
  }

  /// The running members that a running observer reaches.
  func possibleSources(of observer: NodeID) -> [NodeID] {
    guard machines[observer.slot].status == .running else { return [] }
    return members(of: .first).filter { machines[$0.slot].status == .running && areConnected(observer, $0) }
  }

  @inline(never)
  mutating func sampleCommitIndex(of group: GroupID) {
    // Raft needs an election timeout to be longer than a round trip; observers are up to three hops from the leader.
    let interval = max(.seconds(1), setup.raft.electionTimeout.lowerBound)
    let (older, newer) = (groups[group.slot].commits.newer, highestCommitIndex(of: group))
    groups[group.slot].commits = RecentCommits(older: older, newer: newer, nextSample: now + interval)
  }

  func highestCommitIndex(of group: GroupID) -> LogIndex {
    groups[group.slot].members.reduce(.zero) { max($0, commitIndex(of: $1)) }
  }

  func firstIndex(of member: NodeID) -> LogIndex { machines[member.slot].process.server.node.firstIndex }

  func runningLeader(of group: GroupID) -> NodeID? {
    leader(of: group).flatMap { machines[$0.slot].status == .running ? $0 : nil }
  }

  /// A group's members and the observers that exist.
  func replicas(of group: GroupID) -> [NodeID] {
    guard group == .first else { return members(of: group) }
    return members(of: group)
      + fleet.filter { node in
        if case .observer = machines[node.slot].process { machines[node.slot].isUp } else { false }
      }
  }

  /// The last entry that a member or observer applied, and the last one of the snapshot that it is receiving.
  func replicationProgress(of node: NodeID) -> (applied: LogIndex, incoming: LogIndex?) {
    switch machines[node.slot].process {
    case .member(let server): (server.pointee.node.appliedIndex, server.pointee.node.incomingSnapshot)
    case .observer(let server): (server.pointee.applied.index, server.pointee.incomingSnapshot)
    case .secretary: preconditionFailure("\(node) has no state")
    }
  }

  /// Whether new entries get from a leader to a node: directly to a member, or by any member to an observer.
  func canReplicate(to node: NodeID, from leader: NodeID) -> Bool {
    guard machines[node.slot].status == .running, !machines[node.slot].disk.isStalled else { return false }
    if node == leader { return true }
    guard isFleet(node) else {
      return machines[leader.slot].process.server.node.memberProgress(of: node) != nil && areConnected(node, leader)
    }
    return groups[group(of: node).slot].members.contains {
      areConnected(node, $0) && canReplicate(to: $0, from: leader)
    }
  }

  private func areConnected(_ one: NodeID, _ other: NodeID) -> Bool {
    !isCut(endpoint(of: one), endpoint(of: other)) && !isCut(endpoint(of: other), endpoint(of: one))
  }
}
