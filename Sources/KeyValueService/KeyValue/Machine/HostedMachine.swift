import Raft

/// The state machine of a library's user within a store.
///
/// It is a value, and lies in a box of its own all the same: a store that held a value of unknown size would be moved more slowly,
/// also where it hosts nothing.
@usableFromInline
struct HostedMachine: Sendable {
  /// Never changed while two values share it, hence the promise to the compiler.
  private final class Box: @unchecked Sendable {
    var machine: any StateMachine
    init(_ machine: any StateMachine) { self.machine = machine }
  }

  private var box: Box

  init(_ machine: any StateMachine) { box = Box(machine) }

  var value: any StateMachine {
    _read { yield box.machine }
    _modify {
      if !isKnownUniquelyReferenced(&box) { box = Box(box.machine) }
      yield &box.machine
    }
  }
}
