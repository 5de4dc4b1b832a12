import Raft

/// The role of a fleet machine.
package enum FleetMachineRole: Hashable, Sendable {
  /// Relays batches to at most `capacity` nearby followers.
  case secretary(capacity: UInt16)
  /// Serves nearby reads.
  case observer(ObserverSettings)
}

/// The lifecycle state of a fleet machine.
package enum FleetMachineStatus: Hashable, Sendable {
  /// Running normally.
  case working
  /// Notified of its removal, but still running.
  case leaving
  case paused
  /// Terminated. A replacement may reuse its node ID, but has none of its state.
  case gone
}
