import RaftSimulation

/// What the clients of all sites have yet to complete at one instant, and what overload control does about it.
struct ClientPressure {
  /// The operations that are in flight or queued.
  var backlog = 0
  /// Whether overload control has held arrivals back for so long that newer ones go first.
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
