import Raft
import RaftExperiment

/// Finds when the engine next changes a system that is steady, by running markets, bill and policy ahead of the simulation.
struct LookAhead {
  let deployment: Deployment
  let epochs: EpochLoop
  let policy: PolicyDriver?
  private var run: RunContext { deployment.run }

  /// The next cut, at most the end of `range`. Nil if it comes before `range`, or the state must be measured for longer first.
  ///
  /// A policy cannot be asked twice for a decision, so once it has been asked a cut is always returned, however early
  /// it acts.
  func nextCut(in range: ClosedRange<Instant>) throws -> Instant? {
    var cut = nextEvent(before: range.upperBound)
    let span = endsQuietly(at: cut, before: range.upperBound) ? min(range.upperBound, run.schedule.next) : cut
    guard span >= range.lowerBound, policy?.meter.canExtrapolate(over: span - run.now) ?? true else { return nil }
    while true {
      policy?.meter.extrapolate(until: cut)
      guard endsQuietly(at: cut, before: range.upperBound), try run.looking(aheadTo: cut, endEpoch) else { return cut }
      cut = nextEvent(before: range.upperBound)
    }
  }

  /// The markets must not pass the end of an epoch before the policy has decided.
  private func nextEvent(before bound: Instant) -> Instant {
    deployment.fleet.nextCut(before: min(bound, run.schedule.next, epochs.end))
  }

  /// Whether the end of an epoch is all that happens at a moment.
  private func endsQuietly(at moment: Instant, before bound: Instant) -> Bool {
    moment == epochs.end && moment < min(bound, run.schedule.next) && policy?.hasWakeUp != true
      && deployment.fleet.nextCut(before: moment + .nanoseconds(1)) > moment
  }

  /// Returns whether the system is unchanged.
  private func endEpoch() throws -> Bool {
    try deployment.advanceMarkets()
    // Enforcing the budget dismisses nodes, which must wait until the simulation catches up.
    guard deployment.bill.excess() == nil else { return false }
    try epochs.close(at: run.now) {
      try deployment.bill.endEpoch()
      try policy?.epochEnded(at: run.now)
    }
    if policy?.hasDeferredDecisions == true { return false }
    deployment.budget.enforce()
    return true
  }
}
