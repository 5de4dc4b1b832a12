import Raft
import RaftFuzzing

/// Checks a state machine in isolation over many seeds; each seed generates a list of commands and queries.
struct DirectTrial<Machine: StateMachine>: Sendable {
  let check: MachineCheck<Machine>
  let commands: CommandSource

  /// The steps of a seed.
  func steps(of seed: UInt64) -> [Step] {
    var random = RandomSource(seed: seed, stream: 0x57E9)
    return (0..<(1 + random.next(below: 32))).map { _ in
      if let queries = commands.queries, random.next(below: 4) == 0 { return .query(queries(&random)) }
      return .command(commands.commands(&random))
    }
  }

  /// Runs one seed, and returns its failure, if any.
  func run(seed: UInt64) -> TrialFailure? {
    let steps = steps(of: seed)
    var random = RandomSource(seed: seed, stream: 0xC07)
    let cut = Int(random.next(below: UInt64(steps.count) + 1))
    guard let difference = check.difference(in: steps, cuts: CollectionOfOne(cut)) else { return nil }
    return explain(difference, steps, seed: seed)
  }

  /// Finds the cause of a difference, and the fewest steps that show it.
  private func explain(_ difference: MachineCheck<Machine>.Difference, _ steps: [Step], seed: UInt64) -> TrialFailure {
    let defect = cause(of: difference, steps)
    let shortest = DeltaDebugging.reduce(steps) { candidate in
      guard let smaller = examine(candidate) else { return false }
      return cause(of: smaller, candidate) == defect
    }
    var shown = (steps: steps, difference: difference)
    if let smaller = examine(shortest), cause(of: smaller, shortest) == defect { shown = (shortest, smaller) }
    var plan = shown.steps.map(ByteText.text)
    if let cut = shown.difference.cut { plan.insert("a copy is restored from a snapshot", at: cut) }
    return TrialFailure(
      defect: defect, machine: "\(Machine.self)", seed: seed, plan: plan,
      reduction: "\(shown.steps.count) of \(steps.count) steps", expected: shown.difference.expected,
      found: shown.difference.found, headline: defect == .notLinearizable ? "a footprint omits a key" : nil)
  }

  /// Checks a short list of steps thoroughly: with six copies, and a restore at every position.
  private func examine(_ steps: [Step]) -> MachineCheck<Machine>.Difference? {
    check.difference(in: steps, cuts: 0...steps.count, copies: 6)
  }

  /// Finds the root cause of a difference, since one defect can make copies fail any of the checks.
  private func cause(of difference: MachineCheck<Machine>.Difference, _ steps: [Step]) -> TrialFailure.Defect {
    switch difference.defect {
    case .notDeterministic, .dependsOnBatches, .contradictsModel, .losesStateInSnapshot:
      let order = HashOrder(make: { check.make() }, steps: steps[...])
      if order.differs { return order.explainsDifference ? .dependsOnHashOrder : .notDeterministic }
      guard difference.defect == .losesStateInSnapshot, let cut = difference.cut else { return difference.defect }
      var original = check.make()
      for step in steps[..<cut] { _ = original.execute(step) }
      let parts = Array(original.snapshot())
      let restored = HashOrder(make: { () -> Machine? in check.restored(from: parts) }, steps: steps[cut...])
      return restored.explainsDifference ? .dependsOnHashOrder : .losesStateInSnapshot
    default: return difference.defect
    }
  }

  // MARK: Slow clocks

  /// The results of a seed's steps, which a later run must reproduce.
  func transcript(of seed: UInt64) -> Transcript {
    var machine = check.make()
    return machine.execute(steps(of: seed))
  }

  /// Reruns a seed and compares it with its earlier transcript, to find copies that agree only when they run at the
  /// same time.
  func compare(_ earlier: Transcript, seed: UInt64) -> TrialFailure? {
    let now = transcript(of: seed)
    if now == earlier { return nil }
    let difference = check.difference(.notDeterministic, earlier, now)
    return TrialFailure(
      defect: .notDeterministic, machine: "\(Machine.self)", seed: seed, plan: steps(of: seed).map(ByteText.text),
      reduction: "the same steps a second later", expected: difference.expected, found: difference.found)
  }
}

/// The generators of commands and queries.
struct CommandSource: Sendable {
  var commands: @Sendable (inout RandomSource) -> [UInt8]
  var queries: (@Sendable (inout RandomSource) -> [UInt8])?
}
