import Raft
import RaftFuzzing
import RaftKeyValue
import RaftSimulation
import RaftWorkload

/// Checks a group's client history and its members' final states against a single copy of the state machine.
struct GroupChecker<Machine: StateMachine>: Sendable {
  let make: @Sendable () -> Machine
  let model: (any SequentialModel)?

  /// The violation that a run shows, if any.
  func failure(in record: GroupRecord) -> FuzzFailure? {
    var calls: [Request: ClientCall] = [:]
    var queries: [ClientCall] = []
    for command in record.commands {
      guard let call = ClientCall(command) else { continue }
      if command.operation.isRead {
        if call.answer != nil { queries.append(call) }
      } else {
        calls[Request(client: command.client, sequence: command.sequence)] = call
      }
    }
    let applied = record.applied.map { Request(client: $0.client, sequence: $0.sequence) }
    if let loss = loss(of: calls, applied: Set(applied)) { return loss }
    let commands = applied.compactMap { calls[$0] }
    var copy = make()
    let check = LogOrderCheck(commands: commands, queries: queries)
    var contradiction: LogOrderCheck.Contradiction?
    if var model {
      contradiction = check.contradiction(apply: { model.apply($0) }, answer: { model.answer($0) })
      for case .command(let bytes) in commands.map(\.step) { _ = copy.apply(bytes) }
    } else {
      contradiction = check.contradiction(apply: { copy.apply($0) }, answer: { copy.answer($0) })
    }
    if let contradiction {
      return FuzzFailure(
        property: contradiction.defect.rawValue, details: [contradiction.expected, contradiction.found])
    }
    return stateFailure(record, expected: Array(copy.snapshot()))
  }

  /// The first command that was acknowledged but never applied.
  private func loss(of calls: [Request: ClientCall], applied: Set<Request>) -> FuzzFailure? {
    let lost = calls.filter { $0.value.answer != nil && !applied.contains($0.key) }.values
    guard let first = lost.min(by: { $0.started < $1.started }) else { return nil }
    return FuzzFailure(
      property: TrialFailure.Defect.losesCommand.rawValue,
      details: [
        "that \(ByteText.text(first.step)), asked at \(first.started) and answered, takes effect",
        "no trace of it in the log",
      ])
  }

  /// A member whose state is not that of the copy.
  private func stateFailure(_ record: GroupRecord, expected: [[UInt8]]) -> FuzzFailure? {
    // Spare machines and members that were removed have applied less, or nothing.
    let last = record.stores.map(\.store.appliedIndex).max()
    for (node, store) in record.stores where store.appliedIndex == last {
      guard let machine = store.hosted as? Machine else { continue }
      let found = Array(machine.snapshot())
      if found == expected { continue }
      return FuzzFailure(
        property: TrialFailure.Defect.replicasDiffer.rawValue,
        details: [ByteText.text(expected), "\(ByteText.text(found)) at \(node)"])
    }
    return nil
  }

  private struct Request: Hashable {
    var client: ClientID
    var sequence: SequenceNumber
  }
}

extension ClientCall {
  /// The call in a client's record; nil if it is not an operation of the state machine.
  fileprivate init?(_ record: CommandRecord) {
    switch record.operation {
    case .machine(.submit(let bytes)): step = .command(bytes)
    case .machine(.ask(let bytes)): step = .query(bytes)
    default: return nil
    }
    started = record.started
    if case .ok(.machine(let bytes)) = record.outcome {
      ended = record.ended
      answer = bytes
    }
  }
}
