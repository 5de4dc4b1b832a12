import Raft
import RaftKeyValue

/// Support for hosts that reuse node IDs, so that clients never mistake a new node for a departed one.
extension SiteClients {
  /// The nodes that operations in flight wait for, or will be recorded with.
  package var serversInUse: Set<NodeID> {
    var nodes: Set<NodeID> = []
    for slot in sessions.indices where sessions[slot].state.isBusy {
      nodes.insert(sessions[slot].target)
      nodes.insert(sessions[slot].timed.server)
      if let server = sessions[slot].server { nodes.insert(server) }
    }
    return nodes
  }

  /// The members that clients may ask, or believe to lead.
  package var knownServers: [NodeID] {
    routes.known.flatMap { routes[$0].nodes } + routes.known.compactMap { routes[$0].leader } + lanes.leaders
  }

  /// Whether a read in flight counts against a replica's concurrency limit.
  package func hasReads(admittedAt node: NodeID) -> Bool { lanes.isInUse(node) }

  /// Drops the site and the concurrency limits of a departed member that is neither known nor in use.
  package mutating func forget(_ node: NodeID) {
    replicas.forget(node)
    lanes.forget(node)
    congested.forget(node)
    silences.end(of: node)
  }

  /// Drops the servers of removed groups, except those that an operation still waits for.
  package mutating func forgetGroups(except existing: [GroupID]) {
    for group in routes.known where !existing.contains(group) && !isInUse(group) {
      routes.forget(group)
      lanes.forget(group)
      replicas.forget(group)
    }
  }

  private func isInUse(_ group: GroupID) -> Bool {
    lanes.isInUse(group) || queues.occupied.contains { ArrivalQueues.group(of: $0) == group }
      || sessions.indices.contains { sessions[$0].state.isBusy && sessions[$0].group == group }
  }
}
