import Raft

/// Checks a state machine in isolation: copies that execute the same steps must stay identical, whether they execute
/// them one by one or in batches, or are restored from a snapshot midway.
struct MachineCheck<Machine: StateMachine>: Sendable {
  /// Makes a state machine as it is before any command.
  let make: @Sendable () -> Machine
  /// The reference model for results, in its initial state.
  let model: (any SequentialModel)?

  /// A mismatch between two copies, or between a copy and its expected state or results.
  struct Difference: Sendable {
    var defect: TrialFailure.Defect
    /// The index of the step before which the differing copy was restored.
    var cut: Int?
    var expected: String
    var found: String
  }

  /// The first difference that some steps show; nil when they show none.
  ///
  /// A copy is restored from a snapshot at each of the `cuts`, and `copies` further copies execute all steps: more
  /// copies are more likely to expose a nondeterministic order.
  func difference(in steps: [Step], cuts: some Sequence<Int>, copies: Int = 1) -> Difference? {
    var first = make()
    let untouched = first
    let snapshotBefore = Array(untouched.snapshot())
    let expected = first.execute(steps)
    let snapshotAfter = Array(untouched.snapshot())
    if snapshotBefore != snapshotAfter {
      let isStable = Array(untouched.snapshot()) == snapshotAfter
      return Difference(
        defect: isStable ? .sharesState : .notDeterministic, expected: ByteText.text(snapshotBefore),
        found: ByteText.text(snapshotAfter))
    }
    var others: [Machine] = []
    for _ in 0..<copies {
      var other = make()
      let found = other.execute(steps)
      others.append(other)
      if found != expected { return difference(.notDeterministic, expected, found) }
    }
    if let found = modelDifference(steps, expected) { return found }
    for longest in [3, Int.max] {
      var other = make()
      let found = other.execute(steps, inBatchesOf: longest)
      if found != expected {
        return repeated(steps, expected) ?? difference(.dependsOnBatches, expected, found)
      }
    }
    for cut in cuts {
      if let found = snapshotDifference(steps, cut, expected) { return found }
    }
    guard let omission = footprintOmission(in: steps) else { return nil }
    return repeated(steps, expected) ?? omission
  }

  /// Finds a command that changes the result of a query although their footprints are disjoint.
  private func footprintOmission(in steps: [Step]) -> Difference? {
    var queries: [(bytes: [UInt8], keys: [[UInt8]])] = []
    for case .query(let bytes) in steps {
      if let keys = Machine.footprint(of: .query(bytes)) { queries.append((bytes, keys)) }
    }
    guard !queries.isEmpty else { return nil }
    var machine = make()
    for case .command(let command) in steps {
      let before = machine
      _ = machine.apply(command)
      guard let changed = Machine.footprint(of: .command(command)) else { continue }
      for query in queries where !query.keys.contains(where: changed.contains) {
        let (old, new) = (before.answer(query.bytes), machine.answer(query.bytes))
        if old == new { continue }
        return Difference(
          defect: .notLinearizable,
          expected: "footprints that share a key, since \(ByteText.text(.command(command))) changes the result of "
            + "\(ByteText.text(.query(query.bytes))) from \(ByteText.text(old)) to \(ByteText.text(new))",
          found: "\(Self.list(changed)) and \(Self.list(query.keys))")
      }
    }
    return nil
  }

  private static func list(_ keys: [[UInt8]]) -> String {
    "[\(keys.map { ByteText.text($0) }.joined(separator: ", "))]"
  }

  private func modelDifference(_ steps: [Step], _ expected: Transcript) -> Difference? {
    guard var model else { return nil }
    for (step, answer) in zip(steps, expected.answers) {
      let right =
        switch step {
        case .command(let bytes): model.apply(bytes)
        case .query(let bytes): model.answer(bytes)
        }
      if right != answer {
        return Difference(
          defect: .contradictsModel, expected: ByteText.text(right),
          found: ByteText.text(answer) + " for " + ByteText.text(step))
      }
    }
    return nil
  }

  /// Restores a copy from a snapshot before a step, and executes the remaining steps on it.
  private func snapshotDifference(_ steps: [Step], _ cut: Int, _ expected: Transcript) -> Difference? {
    var original = make()
    for step in steps[..<cut] { _ = original.execute(step) }
    let kept = original
    let parts = Array(kept.snapshot())
    for step in steps[cut...] { _ = original.execute(step) }
    let partsAfter = Array(kept.snapshot())
    if partsAfter != parts {
      return Difference(
        defect: .sharesState, cut: cut, expected: ByteText.text(parts), found: ByteText.text(partsAfter))
    }
    var copy = make()
    do {
      try copy.restore(all: parts)
    } catch {
      return Difference(
        defect: .refusesSnapshot, cut: cut, expected: "that \(ByteText.text(parts)) is restored", found: "\(error)")
    }
    var found = copy.execute(steps[cut...])
    found.answers.insert(contentsOf: expected.answers[..<cut], at: 0)
    if found == expected { return nil }
    return repeated(steps, expected) ?? difference(.losesStateInSnapshot, expected, found, cut: cut)
  }

  /// Reruns the steps on a fresh copy. If a coarse clock has ticked since the first run, the results differ, and
  /// neither batching nor snapshots are the cause.
  private func repeated(_ steps: [Step], _ expected: Transcript) -> Difference? {
    var again = make()
    let found = again.execute(steps)
    return found == expected ? nil : difference(.notDeterministic, expected, found)
  }

  /// A copy made from a snapshot; nil when it cannot be read.
  func restored(from parts: [[UInt8]]) -> Machine? {
    var copy = make()
    return (try? copy.restore(all: parts)) == nil ? nil : copy
  }

  /// Where two transcripts first differ.
  func difference(
    _ defect: TrialFailure.Defect, _ expected: Transcript, _ found: Transcript, cut: Int? = nil
  ) -> Difference {
    if expected.answers.count != found.answers.count {
      return Difference(
        defect: defect, cut: cut, expected: "\(expected.answers.count) answers", found: "\(found.answers.count) answers"
      )
    }
    for (right, wrong) in zip(expected.answers, found.answers) where right != wrong {
      return Difference(defect: defect, cut: cut, expected: ByteText.text(right), found: ByteText.text(wrong))
    }
    return Difference(
      defect: defect, cut: cut, expected: ByteText.text(expected.snapshot), found: ByteText.text(found.snapshot))
  }
}
