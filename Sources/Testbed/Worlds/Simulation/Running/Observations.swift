import Raft
import RaftKeyValue
import RaftVerification
import RaftWorkload

/// A timestamped event at a node.
package struct NodeEvent: Sendable {
  /// When, in virtual time.
  package var at: Instant
  package var node: NodeID
  package var event: Event
}

/// A member that fell further behind its leader, or has caught up, and when the leader noticed.
package struct LagObservation: Hashable, Sendable {
  /// When, in virtual time.
  package var at: Instant
  package var leader: NodeID
  /// The member's replication progress.
  package var progress: MemberProgress
}

/// A machine became ready: its process has caught up for the first time since launch, and serves its role.
package struct ReadyObservation: Hashable, Sendable {
  /// When, in virtual time.
  package var at: Instant
  package var node: NodeID
  /// The bytes that it received until then.
  package var bytesReceived: Int
}

/// A command that a server applied, and which server.
package struct AppliedObservation: Sendable {
  package var node: NodeID
  package var command: AppliedCommand
}

/// An invariant violation in a simulated step.
package struct InvariantBreach: Hashable, Sendable, CustomStringConvertible {
  /// Which invariant.
  package var property: String
  /// A description of the violation.
  package var text: String
  /// When, in virtual time.
  package var at: Instant

  init(property: String, text: String, at: Instant) {
    self.property = property
    self.text = text
    self.at = at
  }

  init(_ violation: InvariantViolation, at now: Instant) {
    self.init(property: violation.invariant.rawValue, text: violation.explanation, at: now)
  }

  package var description: String { "\(property) violated at \(at): \(text)" }
}

/// A completed addition or removal of a group: all keys are where the new routing puts them.
package struct GroupChange: Hashable, Sendable {
  package enum Change: Hashable, Sendable {
    case added(GroupID)
    case removed(GroupID)
  }

  /// The group that was added or removed.
  package var change: Change
  /// The routing that is in force from then on.
  package var router: KeyRouter
  /// When the move of keys began.
  package var began: Instant
  /// When the last key had been moved.
  package var ended: Instant
  /// How much was moved.
  package var progress: KeyMover.Progress
}

/// The observations that a simulation has collected since its owner last consumed them.
package struct Observations: Sendable {
  /// Commands that ended, in order.
  package var commands: ContiguousArray<CommandRecord> = []
  /// Operations that ended, in order.
  package var records: ContiguousArray<OperationRecord> = []
  /// What happened to nodes, in order.
  package var events: ContiguousArray<NodeEvent> = []
  /// Losses and wins of leadership, in order.
  package var leadership: ContiguousArray<LeadershipChange> = []
  /// Completed additions and removals of groups, in order.
  package var groupChanges: ContiguousArray<GroupChange> = []
  /// Members that fell further behind, or have caught up, in order.
  package var lags: ContiguousArray<LagObservation> = []
  /// Machines that became ready, in order.
  package var ready: ContiguousArray<ReadyObservation> = []
  /// Applied commands, when servers report them.
  package var applied: ContiguousArray<AppliedObservation> = []

  package init() {}

  /// Forgets everything and keeps the buffers.
  package mutating func removeAll() {
    commands.removeAll(keepingCapacity: true)
    records.removeAll(keepingCapacity: true)
    events.removeAll(keepingCapacity: true)
    leadership.removeAll(keepingCapacity: true)
    groupChanges.removeAll(keepingCapacity: true)
    lags.removeAll(keepingCapacity: true)
    ready.removeAll(keepingCapacity: true)
    applied.removeAll(keepingCapacity: true)
  }
}

extension ContiguousArray {
  /// Appends the elements of another array by moving them. Swaps the two buffers when possible, and keeps both
  /// allocated.
  @inline(__always)
  mutating func moveAll(from other: inout ContiguousArray) {
    if isEmpty { return swap(&self, &other) }
    other.turnRound()
    while let element = other.popLast() { append(element) }
  }

  /// Reverses the elements, so that `popLast` yields them in their original order. It moves them, whereas `reverse`
  /// copies them and so incurs ARC traffic.
  @inline(__always)
  mutating func turnRound() {
    guard count > 1 else { return }
    withUnsafeMutableBufferPointer { elements in
      var (first, last) = (0, elements.count - 1)
      while first < last {
        elements.swapAt(first, last)
        (first, last) = (first + 1, last - 1)
      }
    }
  }
}
