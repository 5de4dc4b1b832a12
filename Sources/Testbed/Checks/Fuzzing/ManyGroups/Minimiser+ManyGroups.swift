import RaftKeyValue

extension Minimiser {
  /// Shrinks a plan to the fewest steps found that violate the same property; nil if the plan violates none.
  func minimise(_ drawn: ManyGroupsPlan) -> Result? {
    let mutant = variant?.multiGroupMutant
    guard let failure = ManyGroupsRun(drawn, mutant: mutant).execute().failure else { return nil }
    var (plan, runs) = (drawn, 1)
    plan.steps = DeltaDebugging.reduce(drawn.steps) { steps in
      guard runs < mostRuns else { return false }
      runs += 1
      var smaller = drawn
      smaller.steps = steps
      return ManyGroupsRun(smaller, mutant: mutant).execute().failure?.property == failure.property
    }
    return Result(
      outcome: ManyGroupsRun(plan, mutant: mutant, recordsTimeline: true).execute(), faults: plan.steps.map(\.number),
      drawnFaults: drawn.steps.count, fleet: 0, drawnFleet: 0, simplifications: [], runs: runs)
  }
}
