import Raft

/// The state machine of a library's user, which a store can host: its commands have the sessions, the log and the snapshots that
/// operations on keys have.
extension Store {
  /// Whether the store hosts a state machine.
  @inlinable
  package var hostsMachine: Bool { machine != nil }

  /// The state machine in this state; nil where the store hosts none.
  package var hosted: (any StateMachine)? { machine?.value }

  /// What a call does, or why not. Kept apart, so that it costs operations on keys nothing.
  @inline(never)
  mutating func execute(_ call: MachineCall) -> OperationResult {
    guard machine != nil else { return .refused(.noStateMachine) }
    switch call {
    case .submit(let command): return result(of: machine!.value.apply(command))
    case .ask(let query): return answerMachine(query)
    }
  }

  /// What the state machine answers to a question.
  @inline(never)
  func answerMachine(_ query: [UInt8]) -> OperationResult {
    guard let machine else { return .refused(.noStateMachine) }
    return result(of: machine.value.answer(query))
  }

  /// A session remembers the result, and a snapshot has to have room for it.
  func result(of bytes: [UInt8]) -> OperationResult {
    bytes.count <= limits.valueBytes ? .machine(bytes) : .refused(.tooLarge)
  }

  /// A digest of the state machine's snapshot; nil where the store hosts none. It takes as long as a snapshot does.
  package var machineDigest: UInt64? {
    guard let machine else { return nil }
    var hash = StableHash(seed: 0x3AC4)
    var parts = MachineParts(machine.value)
    while let part = parts.next() { hash.combine(part) }
    return hash.value
  }
}

/// The parts of a state machine's snapshot, one after the other.
///
/// An iterator need not be `Sendable`. This one belongs to a single snapshot, which one thread at a time writes.
struct MachineParts: @unchecked Sendable {
  private var iterator: any IteratorProtocol<[UInt8]>

  init(_ machine: any StateMachine) { iterator = MachineParts.parts(of: machine) }

  private static func parts(of machine: some StateMachine) -> any IteratorProtocol<[UInt8]> {
    machine.snapshot().makeIterator()
  }

  mutating func next() -> [UInt8]? { iterator.next() }
}
