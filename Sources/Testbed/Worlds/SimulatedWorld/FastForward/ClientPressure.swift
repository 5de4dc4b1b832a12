import RaftSimulation

/// What the clients of all sites have yet to complete at one instant, and what overload control does about it.
struct ClientPressure {
  /// The operations that are in flight or queued.
  var backlog = 0
  /// Whether overload control holds a backlog: arrivals have waited beyond its target, and are served last in, first out.
  var isHolding = false
  /// How many late operations its limits admit.
  var spareCapacity = 0
}

extension ClientPressure {
  init(_ simulation: borrowing Simulation) {
    self.init(
      backlog: simulation.clientBacklog, isHolding: simulation.areClientsHoldingBacklog,
      spareCapacity: simulation.clientsSpareCapacity)
  }
}
