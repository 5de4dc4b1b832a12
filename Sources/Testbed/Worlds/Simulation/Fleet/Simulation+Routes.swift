import Raft
import RaftKeyValue

/// Who sends entries to whom.
extension Simulation {
  /// The members that a leader reaches through a relay, with that relay.
  package func relayRoutes(of leader: NodeID) -> [NodeID: NodeID] {
    machines[leader.slot].process.server.node.relayRoutes
  }

  /// The source of an observer's feed; nil for other nodes.
  package func feedSource(of node: NodeID) -> NodeID? { machines.feedSource(of: node) }
}
