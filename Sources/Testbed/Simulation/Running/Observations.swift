import Raft
import RaftKeyValue
import RaftVerification
import RaftWorkload

/// Something that happened to a node, and when.
package struct NodeEvent: Sendable {
  /// When, in virtual time.
  package var at: Instant
  /// To whom.
  package var node: NodeID
  /// What.
  package var event: Event
}

/// A member that fell further behind its leader, or has caught up, and when the leader noticed.
package struct LagObservation: Hashable, Sendable {
  /// When, in virtual time.
  package var at: Instant
  /// The leader.
  package var leader: NodeID
  /// How far the member was.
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

/// How a group lost the leader that worked, or got one.
package enum LeadershipChange: Hashable, Sendable {
  /// The leader stopped working.
  case lost(NodeID, cause: LeaderLoss, at: Instant)
  /// The leader that was lost works again.
  case resumed(NodeID, at: Instant)
  /// A node won an election.
  case elected(NodeID, term: Term, at: Instant)
}

/// Why a leader stopped working.
package enum LeaderLoss: Hashable, Sendable {
  case crash, pause, partition, stepDown, transfer, removal
}

/// A command that a server applied, and which server.
package struct AppliedObservation: Sendable {
  /// The server.
  package var node: NodeID
  /// The command.
  package var command: AppliedCommand
}

/// An invariant that a simulated step broke.
package struct InvariantBreach: Hashable, Sendable, CustomStringConvertible {
  /// Which invariant.
  package var property: String
  /// What was seen, in words.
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

  /// The breach in words.
  package var description: String { "\(property) violated at \(at): \(text)" }
}

/// A change of the groups that was carried through: the keys are where the new routing has them.
package struct GroupChange: Hashable, Sendable {
  /// Which group came or went.
  package enum Change: Hashable, Sendable {
    case added(GroupID)
    case removed(GroupID)
  }

  /// Which group came or went.
  package var change: Change
  /// The routing that is in force from then on.
  package var router: KeyRouter
  /// When the move of keys began.
  package var began: Instant
  /// When the last key was where it belongs.
  package var ended: Instant
  /// What was carried.
  package var progress: KeyMover.Progress
}

/// What a simulation has seen since its owner last took it.
package struct Observations: Sendable {
  /// Commands that ended, in order.
  package var commands: ContiguousArray<CommandRecord> = []
  /// Operations that ended, in order.
  package var records: ContiguousArray<OperationRecord> = []
  /// What happened to nodes, in order.
  package var events: ContiguousArray<NodeEvent> = []
  /// Losses and wins of leadership, in order.
  package var leadership: ContiguousArray<LeadershipChange> = []
  /// Changes of the groups that were carried through, in order.
  package var groupChanges: ContiguousArray<GroupChange> = []
  /// Members that fell further behind, or have caught up, in order.
  package var lags: ContiguousArray<LagObservation> = []
  /// Machines that became ready, in order.
  package var ready: ContiguousArray<ReadyObservation> = []
  /// Applied commands, when servers report them.
  package var applied: ContiguousArray<AppliedObservation> = []

  /// Nothing seen.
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
  /// Moves the elements of another array behind these: exchanges the two buffers when it can, and keeps both.
  @inline(__always)
  mutating func moveAll(from other: inout ContiguousArray) {
    if isEmpty { return swap(&self, &other) }
    other.turnRound()
    while let element = other.popLast() { append(element) }
  }

  /// Reverses the order, so that `popLast` gives the elements away from the first on. They are moved, while `reverse` copies
  /// them and so counts all references that they hold.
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
