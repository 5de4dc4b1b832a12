import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// Keeps the budget, whatever prices do.
///
/// Members may not be sent away, so what they cost to the end of the run is set aside first. The fleet may stay while all
/// of it can to the end of the epoch at the prices of the moment; when these rise, the dearest goes, as late as it can.
/// What is hired has to be paid for a while, whatever becomes of it: that is counted at the prices that it will cost.
extension ExperimentRun {
  private var hasBudget: Bool { plan.spec.costs != nil && !plan.spec.budget.isUnlimited }

  /// What would be exceeded if all that is there stayed, together with what else is billed; nil when nothing would be.
  func excess(with more: [BilledTime] = []) -> BudgetExcess? {
    guard hasBudget else { return nil }
    let unpaid = fleet.fleetInstances.indices.filter { !fleet.fleetInstances[$0].isPaid }
    let fleetTimes = unpaid.filter { !fleet.fleetInstances[$0].isMember }.compactMap { billedTime(ofFleetInstance: $0) }
    let memberTimes = unpaid.filter { fleet.fleetInstances[$0].isMember }.compactMap { billedTime(ofFleetInstance: $0) }
    func sum(from start: Instant, to end: Instant) -> Money {
      (memberTimes + fleetTimes + more).reduce(into: .zero) { $0 += $1.cost(from: start, to: end) }
    }
    if let cap = plan.spec.budget.perEpoch {
      let last = plan.spec.epochCount - 1
      // Current instances may be billed beyond the next epoch; all other epochs pay only for members.
      let reach = (fleetTimes + more).map { min($0.launched + .seconds($0.seconds), loadEnd) }.max() ?? .zero
      let known = currentEpoch...max(currentEpoch, min(epoch(at: reach), last))
      for epoch in Array(known) + (known.contains(last) ? [] : [last]) {
        let start = Instant.zero + plan.spec.epochLength * Int64(epoch)
        let next = epoch == last ? .distantFuture : start + plan.spec.epochLength
        let cost = sum(from: start, to: next)
        if cost > cap { return BudgetExcess(scope: .epoch, start: start, end: next, cost: cost, cap: cap) }
      }
    }
    if let cap = plan.spec.budget.total {
      let cost = fleet.paid + sum(from: .zero, to: .distantFuture)
      if cost > cap { return BudgetExcess(scope: .run, start: .zero, end: .distantFuture, cost: cost, cap: cap) }
    }
    return nil
  }

  private func epoch(at moment: Instant) -> Int { Int(moment.nanoseconds / plan.spec.epochLength.nanoseconds) }

  /// The current epoch, or the one that begins now.
  private var currentEpoch: Int { min(epoch(at: marketNow), plan.spec.epochCount - 1) }

  /// The end of that epoch.
  private var currentEpochEnd: Instant {
    min(.zero + plan.spec.epochLength * Int64(currentEpoch + 1), loadEnd)
  }

  // MARK: What is billed

  /// What is billed for a machine of a new member, to the end of the run.
  func newMember(_ type: InstanceTypeName, at site: SiteID) -> BilledTime {
    newTime(
      on: MarketID(site: site, type: type), .onDemand, launched: marketNow + plan.spec.spot.startUp.pending,
      until: loadEnd,
      prices: .constant(plan.spec.onDemandPrice(of: type, at: plan.spec.sites[site.slot])))
  }

  /// What is billed for an instance of the fleet that is asked for now, to the end of the epoch.
  func newInstance(_ role: NodeRole, at placement: Placement) -> BilledTime? {
    let (purchase, peers) = (placement.market, fleet.peers(role, in: .first))
    guard let pool = fleet.markets.pool(for: purchase, from: MarketID(placement), peers: peers) else { return nil }
    let settings = fleet.markets.settings[pool]
    return newTime(
      on: settings.id, purchase, launched: marketNow + settings.startUp.pending, until: currentEpochEnd,
      prices: settings.prices(purchase))
  }

  /// The price that an instance pays now, which on AWS is the one at the start of its instance-hour.
  func billedPrice(of fleetInstance: FleetManager.FleetInstance) -> HourlyRate {
    let now = fleet.markets.now
    let launched = fleet.markets.instances[fleetInstance.instance.slot].phase.launched ?? now
    return plan.spec.billingRule(at: fleetInstance.site)
      .price(of: fleet.prices(of: fleetInstance), launched: launched, at: now)
  }

  private func newTime(
    on market: MarketID, _ purchase: Purchase, launched: Instant, until end: Instant, prices: PriceSeries
  ) -> BilledTime {
    let life = InstanceLife(
      instance: InstanceID(0), market: market, purchase: purchase, launched: launched, ended: max(launched, end),
      endedBy: .user)
    return billedTime(of: life, prices)
  }

  /// What is billed for an instance if it stays (a member to the end of the run, others of the epoch), or goes at a moment; nil when it is
  /// on the books already, or never was launched.
  private func billedTime(ofFleetInstance place: Int, leaving: Instant? = nil) -> BilledTime? {
    let fleetInstance = fleet.fleetInstances[place]
    guard !fleetInstance.isPaid else { return nil }
    let instance = fleet.markets.instances[fleetInstance.instance.slot]
    let launched: Instant
    switch instance.phase {
    case .refused, .cancelled: return nil
    case .ended: return InstanceLife(instance).map { billedTime(of: $0, fleet.prices(of: fleetInstance)) }
    case .pending:
      if leaving != nil { return nil }
      launched = instance.requested + plan.spec.spot.startUp.pending
    case .booting(let since), .running(let since): launched = since
    }
    let horizon = fleetInstance.isMember ? loadEnd : currentEpochEnd
    let end = [leaving, fleetInstance.leaves, fleetInstance.revokedAt].compactMap { $0 }.reduce(horizon, min)
    let life = InstanceLife(
      instance: fleetInstance.instance, market: instance.market, purchase: instance.purchase, launched: launched,
      ended: max(launched, end), endedBy: .user)
    return billedTime(of: life, fleet.prices(of: fleetInstance))
  }

  private func billedTime(of life: InstanceLife, _ prices: PriceSeries) -> BilledTime {
    var time = BilledTime(life, prices: prices, rule: plan.spec.billingRule(at: life.market.site))
    // The first minute, or hour, has to be paid at its own price, which the run knows; after that the present one counts.
    time.known = max(marketNow, life.launched + .seconds(60))
    return time
  }

  // MARK: Keeping it

  /// Compares instance costs with the budget, unless the check has been postponed.
  func keepBudgetAsPlanned() {
    if fleet.nextBudgetCheck <= now { keepBudget() }
  }

  /// Sends away of the fleet what cannot be paid, and plans when to look again.
  func keepBudget() {
    guard hasBudget, plan.spec.system.hasFleet, marketNow < loadEnd else { return }
    var next = nextPriceChange
    while let excess = excess() {
      if let (place, saving) = dearest(excess) {
        if let later = lastMoment(of: place, saving, excess), later < currentEpochEnd {
          next = min(next, later)
          break
        }
        sendAway(place, because: "\(excess)")
      } else if let place = fleet.present.first(where: { isGoing($0) }) {
        // Not even the time is left in which others would take over.
        endService(of: place)
      } else {
        break
      }
    }
    fleet.nextBudgetCheck = next
    if next < currentEpochEnd { timeline.add(.keepBudget, at: next) }
  }

  private func isGoing(_ place: Int) -> Bool {
    guard case .working = fleet.fleetInstances[place].state else { return false }
    return fleet.fleetInstances[place].leaves != nil
  }

  /// The instance that saves most when it goes now, the youngest of equals, and what it saves; nil when none does.
  private func dearest(_ excess: BudgetExcess) -> (place: Int, saving: Money)? {
    var best: (place: Int, saving: Money)?
    for place in fleet.present
    where !fleet.fleetInstances[place].isMember && fleet.fleetInstances[place].leaves == nil
      && fleet.fleetInstances[place].revokedAt == nil
    {
      guard let staying = billedTime(ofFleetInstance: place) else { continue }
      let leaving = billedTime(ofFleetInstance: place, leaving: marketNow + plan.grace)
      let saving =
        staying.cost(from: excess.start, to: excess.end)
        - (leaving?.cost(from: excess.start, to: excess.end) ?? .zero)
      if saving > .zero, saving >= best?.saving ?? .zero { best = (place, saving) }
    }
    return best
  }

  /// Until when an instance can stay if it saves more than is needed; nil when it has to go now.
  private func lastMoment(of place: Int, _ saving: Money, _ excess: BudgetExcess) -> Instant? {
    // The rest of its instance-hour may cost more or less than what follows.
    let rate = max(billedPrice(of: fleet.fleetInstances[place]), fleet.price(of: fleet.fleetInstances[place]))
      .nanoUSDPerHour
    let spare = saving.nanoUSD - (excess.cost - excess.cap).nanoUSD
    // Started hours are paid whenever it goes, and the next epoch is not made cheaper by the end of this one.
    guard plan.spec.costs?.billing == .perSecond, excess.start <= marketNow, rate > 0, spare > 0 else { return nil }
    // It goes a while after it is told, and a second that has begun is paid.
    let seconds = Int64(clamping: Int128(spare) * 3_600 / Int128(rate)) - 2 - plan.grace.nanoseconds / 1_000_000_000
    return seconds > 0 ? marketNow + .seconds(seconds) : nil
  }

  /// When the price of an instance of the fleet changes next.
  private var nextPriceChange: Instant {
    let now = marketNow
    return fleet.present.compactMap { fleet.prices(of: fleet.fleetInstances[$0]).change(after: now)?.at }.min()
      ?? .distantFuture
  }

  private func sendAway(_ place: Int, because reason: String) {
    if case .working(let node) = fleet.fleetInstances[place].state {
      dismiss(node, by: "budget", reason)
    } else {
      withdraw(place, because: reason)
    }
  }

  /// Accumulates the fleet's charges up to the end of an epoch, so that they are not computed again.
  func settleFleet() {
    guard plan.spec.costs != nil else { return }
    for place in fleet.fleetInstances.indices where !fleet.fleetInstances[place].isPaid {
      let instance = fleet.markets.instances[fleet.fleetInstances[place].instance.slot]
      switch instance.phase {
      case .pending, .booting, .running: continue
      case .refused, .cancelled: fleet.fleetInstances[place].isPaid = true
      case .ended:
        // What is billed beyond this moment still counts in the epochs to come.
        guard let time = billedTime(ofFleetInstance: place), time.launched + .seconds(time.seconds) <= marketNow else {
          continue
        }
        fleet.paid += time.cost(from: .zero, to: .distantFuture)
        fleet.fleetInstances[place].isPaid = true
      }
    }
  }

  /// What instances were billed for until now, rounded up.
  var spent: Money {
    guard plan.spec.costs != nil else { return .zero }
    var sum = fleet.paid
    for place in fleet.fleetInstances.indices where !fleet.fleetInstances[place].isPaid {
      sum += billedTime(ofFleetInstance: place)?.cost(from: .zero, to: marketNow) ?? .zero
    }
    return sum
  }
}
