import Raft

/// A table of the simulator is full.
package enum SimulationLimit: Error, Hashable, Sendable, CustomStringConvertible {
  case members, fleet, groups

  package var description: String {
    switch self {
    case .members:
      "all \(Simulation.firstFleetNode.slot) node IDs for members are in use; the ID of a departed member is reused "
        + "once no log names it, so lower group.snapshot_every and group.keep_entries"
    case .fleet: "a simulation has at most \(MachineTable.fleetCapacity) secretaries and observers at a time"
    case .groups: "a simulation can create at most \(Int(UInt16.max) + 1) groups"
    }
  }
}
