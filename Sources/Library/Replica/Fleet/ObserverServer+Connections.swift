import Raft

extension ObserverServer {
  /// Reports that the connection to a node is closed, so that reads need not wait for the source timeout.
  package mutating func connectionLost(to source: NodeID, at now: Instant) { node.connectionLost(to: source, at: now) }
}
