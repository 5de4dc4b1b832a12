import Raft
import RaftNetworkModel

/// What is still to be done in a run, earliest first and, at one instant, in the order it was put down.
struct FaultSchedule {
  /// Something to do.
  enum Item {
    /// Begin a fault of the plan.
    case begin(PlannedFault)
    /// Start a machine that is down.
    case restart(NodeID)
    /// Give up waiting for a machine to crash at a write, or start it if it did.
    case disarmAndRestart(NodeID)
    /// Make a machine that has started crash soon again, inside a durable write, and start it later.
    case crashAgain(NodeID, operation: Int, TimeSpan)
    /// Resume a paused machine.
    case resume(NodeID)
    /// Cut a node off from the other nodes, but not from clients, for a while.
    case cutOff(NodeID, TimeSpan)
    /// Keep a node from hearing the other nodes for a while.
    case deafen(NodeID, TimeSpan)
    /// Take the next step of a `delay-candidate` fault.
    case delayCandidate(DelayedCandidacy)
    /// End a partition.
    case heal(PartitionID)
    /// Make the links as they were drawn.
    case restoreLinks
    /// Let a disk work as it should.
    case restoreDisk(NodeID)
    /// Take a machine of the fleet away.
    case revoke(NodeID)
    /// Put a new member in the place of one that lost its disk.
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

  /// Forgets everything but membership changes, which go on when the faults have stopped.
  mutating func endFaults() {
    items.removeAll { entry in
      switch entry.item {
      case .replace, .stepProcedure: false
      default: true
      }
    }
  }

  /// Forgets the replacements, too.
  mutating func endReplacements() { items.removeAll() }
}
