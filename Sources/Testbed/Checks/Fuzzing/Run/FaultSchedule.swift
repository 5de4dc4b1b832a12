import Raft
import RaftNetworkModel

/// The pending actions of a run, ordered by time and then by insertion.
struct FaultSchedule {
  enum Item {
    /// Begin a fault of the plan.
    case begin(PlannedFault)
    /// Start a machine that is down.
    case restart(NodeID)
    /// Give up waiting for a machine to crash at a write, or start it if it did.
    case disarmAndRestart(NodeID)
    /// Crash a restarted machine again during a durable write, and restart it later.
    case crashAgain(NodeID, operation: Int, TimeSpan)
    /// Resume a paused machine.
    case resume(NodeID)
    /// Cut a node off from the other nodes, but not from clients, for a while.
    case cutOff(NodeID, TimeSpan)
    /// Drop the messages from the other nodes to a node for a while.
    case deafen(NodeID, TimeSpan)
    /// Take the next step of a `delay-candidate` fault.
    case delayCandidate(DelayedCandidacy)
    /// End a partition.
    case heal(PartitionID)
    /// Restore the links to the plan's settings.
    case restoreLinks
    /// End a disk's faults.
    case restoreDisk(NodeID)
    /// Revoke a fleet machine.
    case revoke(NodeID)
    /// Replace a member that lost its disk with a new one.
    case replace(NodeID, by: NodeID)
    /// Take the next step of the membership procedure.
    case stepProcedure
  }

  private var items: [(at: Instant, item: Item)] = []

  /// When the next item is due.
  var next: Instant { items.first?.at ?? .distantFuture }

  mutating func add(_ item: Item, at instant: Instant) {
    let place = items.firstIndex { $0.at > instant } ?? items.count
    items.insert((instant, item), at: place)
  }

  /// The next item if it is due.
  mutating func popFirst(dueAt now: Instant) -> Item? {
    guard let first = items.first, first.at <= now else { return nil }
    return items.removeFirst().item
  }

  /// Removes all items except membership changes, which continue after the faults have stopped.
  mutating func endFaults() {
    items.removeAll { entry in
      switch entry.item {
      case .replace, .stepProcedure: false
      default: true
      }
    }
  }

  /// Removes the membership changes, too.
  mutating func endReplacements() { items.removeAll() }
}
