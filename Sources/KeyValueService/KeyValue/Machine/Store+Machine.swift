import Raft

/// The simulator runs stores, so `RaftTesting` puts the state machine under test into one. A real `Replica` runs it in a
/// `MachineState`, with the same results and bytes.
extension Store {
  /// The state machine in this state; nil where the store hosts none.
  package var hosted: (any StateMachine)? { machine?.value }

  /// A digest of the state machine's snapshot; nil where the store hosts none.
  package var machineDigest: UInt64? { machine?.digest }

  package var appliesBatches: Bool { machine != nil }

  package mutating func execute(batch: [[UInt8]]) -> [OperationResult] {
    machine!.execute(batch: batch, limit: limits.valueBytes).map(OperationResult.init)
  }

  /// Not inlined, so that it adds no cost to key operations.
  @inline(never)
  mutating func execute(_ call: MachineCall) -> OperationResult {
    OperationResult(machine?.execute(call, limit: limits.valueBytes))
  }

  @inline(never)
  func answerMachine(_ query: [UInt8]) -> OperationResult {
    OperationResult(machine?.answer(query, limit: limits.valueBytes))
  }
}

extension OperationResult {
  fileprivate init(_ result: MachineResult?) {
    switch result {
    case .bytes(let bytes): self = .machine(bytes)
    case .tooLarge: self = .refused(.tooLarge)
    case nil: self = .refused(.noStateMachine)
    }
  }
}
