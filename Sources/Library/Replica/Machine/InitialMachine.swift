import Raft

/// An application's state machine before the first command of the log; equal on all replicas.
package final class InitialMachine: Hashable, Sendable {
  package let machine: any StateMachine

  package init(_ machine: any StateMachine) { self.machine = machine }

  /// Compares by identity, because state machines are not equatable.
  package static func == (left: InitialMachine, right: InitialMachine) -> Bool { left === right }

  package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}
