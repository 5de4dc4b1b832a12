import Raft

extension Server {
  /// Tells the server that its machine is about to be shut down: it leads only while no voter that stays can take over.
  package mutating func prepareToLeave(at now: Instant) { node.prepareToLeave(at: now) }
}
