import Raft

/// An operation on a state machine in a trial.
enum Step: Hashable, Sendable {
  case command([UInt8])
  case query([UInt8])
}

/// A state machine's results for some steps, and its final state.
struct Transcript: Hashable, Sendable {
  var answers: [[UInt8]] = []
  var snapshot: [[UInt8]] = []
}

extension StateMachine {
  mutating func execute(_ step: Step) -> [UInt8] {
    switch step {
    case .command(let bytes): apply(bytes)
    case .query(let bytes): answer(bytes)
    }
  }

  /// Executes the steps one by one.
  mutating func execute(_ steps: some Sequence<Step>) -> Transcript {
    var transcript = Transcript()
    for step in steps { transcript.answers.append(execute(step)) }
    transcript.snapshot = Array(snapshot())
    return transcript
  }

  /// Executes the steps with their commands in batches of at most `longest`.
  mutating func execute(_ steps: [Step], inBatchesOf longest: Int) -> Transcript {
    var transcript = Transcript()
    var batch: [[UInt8]] = []
    for step in steps {
      if case .command(let bytes) = step {
        batch.append(bytes)
        if batch.count < longest { continue }
      }
      if !batch.isEmpty { transcript.answers += apply(contentsOf: batch) }
      batch.removeAll(keepingCapacity: true)
      if case .query(let bytes) = step { transcript.answers.append(answer(bytes)) }
    }
    if !batch.isEmpty { transcript.answers += apply(contentsOf: batch) }
    transcript.snapshot = Array(snapshot())
    return transcript
  }

  mutating func restore(all parts: [[UInt8]]) throws {
    for part in parts { try restore(part) }
  }
}
