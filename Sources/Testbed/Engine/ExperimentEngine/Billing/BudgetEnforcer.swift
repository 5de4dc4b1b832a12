import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraces
import RaftWorkload

/// Enforces the budget when prices or traffic rise: the most expensive expendable instance is dismissed, as late as possible.
final class BudgetEnforcer {
  private let run: RunContext
  private let fleet: Fleet
  private let members: Members
  private let bill: Bill
  private var dismissals: [Instant] = []
  private var nextCheck = Instant.distantFuture

  init(_ run: RunContext, fleet: Fleet, members: Members, bill: Bill) {
    self.run = run
    self.fleet = fleet
    self.members = members
    self.bill = bill
  }

  /// The caveat for a fleet that is smaller than its spec or policy wanted.
  var remarks: [Remark] {
    dismissals.prefix(1).map { Remark(.budgetDismissals, ["count": dismissals.count, "at_s": Int($0.seconds)]) }
  }

  /// Does nothing if the check was postponed after it was scheduled.
  func enforceIfDue() {
    if nextCheck <= run.now { enforce() }
  }

  /// Dismisses the instances that the budget cannot cover, and schedules the next check.
  func enforce() {
    guard bill.hasBudget, run.marketNow < run.loadEnd else { return }
    var next = min(nextPriceChange, run.now < bill.usage.firstSample ? bill.usage.firstSample : .distantFuture)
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

  /// A learner whose promotion is in flight would become a voter without a machine.
  private func mayDismiss(_ instance: FleetInstance) -> Bool {
    instance.isExpendable && instance.lifeCycle.leavesAt == nil && instance.lifeCycle.terminatesAt == nil
      && instance.node.map(members.changes.isPromoting) != true
  }

  /// Whether its site's reads would go to another site without it.
  private func isLastReader(_ instance: FleetInstance) -> Bool {
    func servesReads(_ other: FleetInstance) -> Bool {
      other.site == instance.site && other.holdsState && other.lifeCycle.hasJoined && other.lifeCycle.leavesAt == nil
        && (!other.isMember || run.spec.clients.linearizableReads.includesMembers)
    }
    return fleet.live.filter(servesReads).map(\.id) == [instance.id]
  }

  /// The instance whose dismissal now saves the most (the newest on a tie), and the saving; nil if none saves anything.
  private func mostExpensive(_ excess: BudgetExcess) -> (instance: FleetInstance, saving: Money)? {
    var best: (instance: FleetInstance, saving: Money)?
    for instance in fleet.live where mayDismiss(instance) {
      guard let staying = bill.billedTime(of: instance) else { continue }
      let leaving = bill.billedTime(of: instance, leaving: run.marketNow + run.plan.grace)
      let saving =
        staying.cost(from: excess.start, to: excess.end)
        - (leaving?.cost(from: excess.start, to: excess.end) ?? .zero)
        - (isLastReader(instance)
          ? bill.costOfServing(instance.site, remotelyFrom: excess.start, to: bill.currentEpochEnd) : .zero)
      if saving > .zero, saving >= best?.saving ?? .zero { best = (instance, saving) }
    }
    return best
  }

  /// The latest time to dismiss an instance whose saving exceeds the overrun; nil if it must be dismissed now.
  private func lastMoment(of instance: FleetInstance, _ saving: Money, _ excess: BudgetExcess) -> Instant? {
    // The rest of its instance-hour may cost more or less than what follows.
    let current = fleet.markets.prices(of: instance.id).value(at: fleet.markets.now)
    let rate = max(bill.billedPrice(of: instance), current).nanoUSDPerHour
    let spare = saving.nanoUSD - (excess.cost - excess.cap).nanoUSD
    // Hourly billing charges a started hour in full, and a dismissal late in this epoch does not make the next one
    // cheaper.
    guard run.spec.costs?.billing != .perHour, excess.start <= run.marketNow, rate > 0, spare > 0 else { return nil }
    // Allow for the grace period after the dismissal, and for rounding up to whole seconds.
    let seconds = Int64(clamping: Int128(spare) * 3_600 / Int128(rate)) - 2 - run.plan.grace.nanoseconds / 1_000_000_000
    return seconds > 0 ? run.marketNow + .seconds(seconds) : nil
  }

  /// The time of the next price change of any live instance.
  private var nextPriceChange: Instant {
    let now = run.marketNow
    return fleet.live.compactMap { fleet.markets.prices(of: $0.id).change(after: now)?.at }.min()
      ?? .distantFuture
  }
}
