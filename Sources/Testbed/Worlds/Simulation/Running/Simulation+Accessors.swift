import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

/// What the owner can read of the nodes. Single properties are cheaper than a copy of the node, for callers that poll.
extension Simulation {
  /// A node's role, or its last role if it has stopped.
  package func role(of node: NodeID) -> Role { machines[node.slot].process.server.node.role }

  /// A node's term.
  package func term(of node: NodeID) -> Term { machines[node.slot].process.server.node.term }

  /// The last index that a node knows to be committed.
  package func commitIndex(of node: NodeID) -> LogIndex { machines[node.slot].process.server.node.commitIndex }

  /// The last index that a node has applied.
  package func appliedIndex(of node: NodeID) -> LogIndex { machines[node.slot].process.server.node.appliedIndex }

  /// A node's replicated state.
  package func store(of node: NodeID) -> Store { machines[node.slot].process.server.store }

  /// Whether a member has no state machine, as far as it knows itself.
  package func isWitness(_ node: NodeID) -> Bool { machines[node.slot].process.server.node.isWitness }

  /// The end of a node's log.
  package func lastPosition(of node: NodeID) -> LogPosition { machines[node.slot].process.server.node.lastPosition }

  /// The configuration in force at a node.
  package func configuration(of node: NodeID) -> Configuration { machines[node.slot].process.server.node.configuration }

  /// Whether a node's log holds a change of the configuration that the node has not applied.
  package func hasPendingConfiguration(_ node: NodeID) -> Bool {
    let node = machines.pointer(to: node.slot)
    var index = max(node.pointee.process.server.node.appliedIndex.next, node.pointee.process.server.node.firstIndex)
    while index <= node.pointee.process.server.node.lastPosition.index {
      if node.pointee.process.server.node.entry(at: index).isConfiguration { return true }
      index = index.next
    }
    return false
  }

  /// A node's state in one line, for reports.
  package func describe(_ id: NodeID) -> String {
    if isFleet(id) { return describeFleet(id) }
    let node = machines[id.slot].process.server.node
    var text = "\(id) \(status(id)) \(node.role) term \(node.term), log \(node.firstIndex)...\(node.lastPosition), "
    text += "commit \(node.commitIndex), applied \(node.appliedIndex), durable \(node.durableIndex), "
    text += "voters \(node.configuration.voters)"
    if node.configuration.isJoint { text += " and \(node.configuration.outgoing)" }
    if !node.configuration.learners.isEmpty { text += ", learners \(node.configuration.learners)" }
    if let failure = failure(id) { text += "; \(failure)" }
    return text
  }

  /// The cumulative counters of all links.
  package var linkCounters: LinkCounters {
    let sites = (0..<network.siteCount).map { SiteID(UInt16($0)) }
    let links = sites.flatMap { from in sites.map { to in network.counters(from: from, to: to) } }
    return links.reduce(LinkCounters(), +)
  }

  /// Resets all connections, as if every process had reconnected: new messages do not queue behind earlier ones.
  package mutating func resetConnections() {
    for slot in 0..<machineCount { transport.resetConnections(of: machines[slot].endpoint) }
    for id in fleet { transport.resetConnections(of: machines[id.slot].endpoint) }
    for endpoint in clients.endpoints { transport.resetConnections(of: endpoint) }
  }

  /// A leader's group as seen by an administrator who can reach all running machines; nil unless the node is a running
  /// leader.
  package func view(from leader: NodeID) -> GroupView? {
    guard status(leader) == .running, role(of: leader) == .leader else { return nil }
    var view = GroupView(leader: node(leader))
    for member in view.configuration.members where member.slot < machineCount && status(member) == .running {
      view.reports[member] = GroupView.Report(of: node(member))
    }
    return view
  }

  /// The size of a snapshot of a running member's state, with the keys that were inserted or deleted in skipped time.
  package func stateBytes(of node: NodeID) -> Int {
    max(0, store(of: node).estimatedSnapshotBytes + Int(groups[group(of: node).slot].skipped.state.bytes))
  }

  /// The members that a leader reaches through a relay, with that relay.
  package func relayRoutes(of leader: NodeID) -> [NodeID: NodeID] {
    machines[leader.slot].process.server.node.relayRoutes
  }

  /// The source of an observer's feed; nil for other nodes.
  package func feedSource(of node: NodeID) -> NodeID? { machines.feedSource(of: node) }

  /// How many reads the processes that are up have served under a read lease.
  package var leasedReadCount: Int {
    (memberIDs + fleet).reduce(0) {
      $0 + (machines[$1.slot].isUp ? machines[$1.slot].process.leasedReads.served : 0)
    }
  }

  package func leaseHolders(of leader: NodeID) -> [NodeID] {
    machines[leader.slot].process.server.node.leaseHolders.filter { machines.contains($0) }
  }
}
