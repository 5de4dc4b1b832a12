import Raft
import RaftBase
import RaftCloud
import RaftExperiment

/// Keeps the budget when prices rise: the most expensive expendable instance is dismissed, as late as possible.
final class BudgetEnforcer {
  private let run: RunContext
  private let fleet: Fleet
  private let bill: Bill
  private var dismissals: [Instant] = []
  private var nextCheck = Instant.distantFuture

  init(_ run: RunContext, fleet: Fleet, bill: Bill) {
    self.run = run
    self.fleet = fleet
    self.bill = bill
  }

  /// The caveat for a fleet that is smaller than its spec or policy wanted.
  var remarks: [String] {
    guard let first = dismissals.first else { return [] }
    return [
      "the budget ended \(dismissals.count) of the instances, the first at \(Int(first.seconds)) s: see membership.csv"
    ]
  }

  /// A scheduled check may have been postponed since.
  func enforceIfDue() {
    if nextCheck <= run.now { enforce() }
  }

  /// Dismisses what cannot be paid for, and schedules the next check.
  func enforce() {
    guard bill.hasBudget, run.marketNow < run.loadEnd else { return }
    var next = nextPriceChange
    while let excess = bill.excess() {
      if let (instance, saving) = mostExpensive(excess) {
        if let later = lastMoment(of: instance, saving, excess), later < bill.currentEpochEnd {
          next = min(next, later)
          break
        }
        dismissals.append(run.now)
        fleet.dismiss(instance.id, Origin(decidedBy: "budget", reason: "\(excess)"))
      } else if let instance = fleet.live.first(where: isInGracePeriod) {
        fleet.release(instance.id)
      } else {
        break
      }
    }
    nextCheck = next
    if next < bill.currentEpochEnd { run.schedule.add(.keepBudget, at: next) }
  }

  private func isInGracePeriod(_ instance: FleetInstance) -> Bool {
    instance.lifeCycle.leavesAt != nil && fleet.markets.instances[instance.id.slot].phase.isAlive
  }

  /// The instance that saves most when it goes now, the youngest of equals, and what it saves; nil when none does.
  private func mostExpensive(_ excess: BudgetExcess) -> (instance: FleetInstance, saving: Money)? {
    var best: (instance: FleetInstance, saving: Money)?
    for instance in fleet.live
    where instance.isExpendable && instance.lifeCycle.leavesAt == nil && instance.lifeCycle.terminatesAt == nil {
      guard let staying = bill.billedTime(of: instance) else { continue }
      let leaving = bill.billedTime(of: instance, leaving: run.marketNow + run.plan.grace)
      let saving =
        staying.cost(from: excess.start, to: excess.end)
        - (leaving?.cost(from: excess.start, to: excess.end) ?? .zero)
      if saving > .zero, saving >= best?.saving ?? .zero { best = (instance, saving) }
    }
    return best
  }

  /// Until when an instance can stay if it saves more than is needed; nil when it has to go now.
  private func lastMoment(of instance: FleetInstance, _ saving: Money, _ excess: BudgetExcess) -> Instant? {
    // The rest of its instance-hour may cost more or less than what follows.
    let current = fleet.markets.prices(of: instance.id).value(at: fleet.markets.now)
    let rate = max(bill.billedPrice(of: instance), current).nanoUSDPerHour
    let spare = saving.nanoUSD - (excess.cost - excess.cap).nanoUSD
    // Started hours are paid whenever it goes, and the next epoch is not made cheaper by the end of this one.
    guard run.spec.costs?.billing == .perSecond, excess.start <= run.marketNow, rate > 0, spare > 0 else { return nil }
    // It goes a while after it is told, and a second that has begun is paid.
    let seconds = Int64(clamping: Int128(spare) * 3_600 / Int128(rate)) - 2 - run.plan.grace.nanoseconds / 1_000_000_000
    return seconds > 0 ? run.marketNow + .seconds(seconds) : nil
  }

  /// When the price of an instance of the fleet changes next.
  private var nextPriceChange: Instant {
    let now = run.marketNow
    return fleet.live.compactMap { fleet.markets.prices(of: $0.id).change(after: now)?.at }.min()
      ?? .distantFuture
  }
}
