import Raft

extension Simulation {
  /// Ends a node permanently. A member loses its disk, so it cannot restart, and the fleet no longer contacts it.
  package mutating func terminate(_ node: NodeID, cause: LeaderLoss = .crash) {
    if isFleet(node) {
      dismiss(node)
      return
    }
    crash(node, cause: cause)
    machines[node.slot].status = .failed
    slots.depart(node)
    refreshFleet()
  }
}
