import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// What a run has spent and is committed to spend.
///
/// Secretaries, observers and spot learners can be dismissed, so they are projected to the end of the epoch at current
/// prices; their minimum charge uses the prices that will apply to it. A member that is on its way out is projected until
/// its successor can have joined. Other members are projected to the end of the run, and so is the rest of the bill.
final class Bill {
  private let run: RunContext
  private let fleet: Fleet
  private let members: Members
  /// The cost of the instances whose last billed second has passed.
  private var settled = Money.zero
  /// The instances whose charges were not final at the last `sumFinalCharges()`; `reviewed` is how many existed then.
  private var open: [InstanceID] = []
  private var reviewed = 0
  /// How many of each open instance's lives before a stop are in `settled`.
  private var settledLives: [InstanceID: Int] = [:]
  /// Recorded only with a budget.
  private(set) var usage: UsageForecast
  /// The period whose final cost is furthest above its budget, if any.
  private var overrun: BudgetExcess?
  /// It has the rates, which take long to look up.
  private lazy var emptyLedger = Result { try TransferLedger(regions: run.spec.sites, tariff: run.spec.transferTariff) }

  init(_ run: RunContext, fleet: Fleet, members: Members) {
    self.run = run
    self.fleet = fleet
    self.members = members
    usage = UsageForecast(epoch: run.spec.epochLength)
  }

  private var unsettled: [FleetInstance] { open.map { fleet[$0] } + fleet.instances[reviewed...] }

  func endEpoch() throws {
    sumFinalCharges()
    try recordUsage()
  }

  /// Adds up the charges that are final, so that they are not computed again.
  private func sumFinalCharges() {
    guard run.spec.costs != nil else { return }
    let instances = unsettled
    (open, reviewed) = ([], fleet.instances.count)
    for instance in instances {
      for time in earlierTimes(of: instance).prefix(while: isOver) {
        settled += time.cost(from: .zero, to: .distantFuture)
        settledLives[instance.id, default: 0] += 1
      }
      let times = billedTimes(of: instance)
      if instance.lifeCycle.phase == .ended, times.allSatisfy(isOver) {
        for time in times { settled += time.cost(from: .zero, to: .distantFuture) }
      } else {
        open.append(instance.id)
      }
    }
  }

  /// Time that is billed beyond this moment still counts toward future epochs.
  private func isOver(_ time: BilledTime) -> Bool { time.launched + .seconds(time.seconds) <= run.marketNow }

  /// The times of an instance that are not in `settled`.
  private func billedTimes(of instance: FleetInstance, leaving: Instant? = nil) -> [BilledTime] {
    earlierTimes(of: instance) + [billedTime(of: instance, leaving: leaving)].compactMap { $0 }
  }

  private func earlierTimes(of instance: FleetInstance) -> [BilledTime] {
    fleet.markets.instances[instance.id.slot].earlierLives.dropFirst(settledLives[instance.id] ?? 0).map {
      billedTime(of: $0, fleet.markets.prices(of: instance.id), hasEnded: true)
    }
  }

  /// What instances have cost so far, rounded up.
  var spentOnInstances: Money {
    guard run.spec.costs != nil else { return .zero }
    return unsettled.flatMap { billedTimes(of: $0) }.reduce(settled) { $0 + $1.cost(from: .zero, to: run.marketNow) }
  }

  func spentOnTransfer() throws -> Money {
    guard run.spec.costs != nil else { return .zero }
    var ledger = try emptyLedger.get()
    ledger.add(bytes: run.world.bytes, crossZoneBytes: run.world.crossZoneBytes)
    return ledger.total
  }

  // MARK: The budget

  var hasBudget: Bool { run.spec.costs != nil && !run.spec.budget.isUnlimited }

  /// Measures the cost of disks, transfer and CPU credits so far.
  func recordUsage() throws {
    let now = min(run.world.now, run.loadEnd)
    // While the engine looks ahead, the world stands still.
    guard hasBudget, now > usage.lastSample else { return }
    let bill = RunBill(plan: run.plan, items: [], cpuHistory: run.traces.recorder.cpuHistory)
    let rows = fleet.instances.flatMap { instance -> [CostRow?] in
      guard let launch = fleet.markets.instances[instance.id.slot].firstLaunch, launch < now else { return [] }
      let end =
        instance.lifeCycle.phase == .ended ? min(now, fleet.records.end(of: instance, in: fleet.markets).at) : now
      let name = fleet.records.label(of: instance)
      return [
        bill.disk(of: name, instance.billedRole, at: instance.site, for: end - launch),
        bill.credits(of: name, in: instance.pool, running: end - launch),
      ]
    }
    usage.record(try spentOnTransfer() + Money(nanoUSD: rows.reduce(0) { $0 + ($1?.cost ?? 0) }), at: now)
  }

  /// The cost of everything but instances in a part of the run, projected as far as that is still to come.
  func usageCost(from start: Instant, to end: Instant) -> Money {
    usage.cost(from: min(start, run.loadEnd), to: min(end, run.loadEnd))
  }

  /// What it would add to the cost of a part of the run if the traffic within a site came from the leader's site, at its mean rate.
  func costOfServing(_ site: SiteID, remotelyFrom start: Instant, to end: Instant) -> Money {
    guard let source = run.leader(of: .first).map(run.site), source != site, run.now > .zero,
      var ledger = try? TransferLedger(run.spec, bytes: { _, _ in 0 }, crossZoneBytes: { _ in 0 })
    else { return .zero }
    let span = min(end, run.loadEnd) - max(start, run.marketNow)
    let bytes = Double(run.world.bytes(from: site, to: site)) * max(0, span.seconds) / run.now.seconds
    ledger.add(bytes: UInt64(bytes), from: source, to: site)
    return ledger.total
  }

  /// The budget overrun if all current instances stay and `more` is billed too; nil if the budget holds.
  func excess(with more: [BilledTime] = [], replacing voter: NodeID? = nil) -> BudgetExcess? {
    guard hasBudget else { return nil }
    let fleetTimes = unsettled.filter(\.isExpendable).flatMap { billedTimes(of: $0) }
    let handover = run.marketNow + run.spec.spot.startUp.pending + run.spec.epochLength
    let memberTimes = unsettled.filter { !$0.isExpendable }.flatMap { instance in
      let isOutgoing = instance.node.map { $0 == voter || members.isOutgoing($0) } ?? false
      return billedTimes(of: instance, leaving: isOutgoing ? handover : nil)
    }
    func sum(from start: Instant, to end: Instant) -> Money {
      (memberTimes + fleetTimes + more).reduce(into: usageCost(from: start, to: end)) {
        $0 += $1.cost(from: start, to: end)
      }
    }
    if let cap = run.spec.budget.perEpoch {
      let last = run.spec.epochCount - 1
      // Current instances may be billed beyond the next epoch; all other epochs pay only for members.
      let reach = (fleetTimes + more).map { min($0.launched + .seconds($0.seconds), run.loadEnd) }.max() ?? .zero
      let known = currentEpoch...max(currentEpoch, min(epoch(at: reach), last))
      for epoch in Array(known) + (known.contains(last) ? [] : [last]) {
        let start = Instant.zero + run.spec.epochLength * Int64(epoch)
        let next = epoch == last ? .distantFuture : start + run.spec.epochLength
        let cost = sum(from: start, to: next)
        if cost > cap { return BudgetExcess(scope: .epoch, start: start, end: next, cost: cost, cap: cap) }
      }
    }
    if let cap = run.spec.budget.total {
      let cost = settled + sum(from: .zero, to: .distantFuture)
      if cost > cap { return BudgetExcess(scope: .run, start: .zero, end: .distantFuture, cost: cost, cap: cap) }
    }
    return nil
  }

  private func epoch(at moment: Instant) -> Int { Int(moment.nanoseconds / run.spec.epochLength.nanoseconds) }

  /// The current epoch, or the one that begins now.
  private var currentEpoch: Int { min(epoch(at: run.marketNow), run.spec.epochCount - 1) }

  /// The end of that epoch.
  var currentEpochEnd: Instant {
    min(.zero + run.spec.epochLength * Int64(currentEpoch + 1), run.loadEnd)
  }

  // MARK: Billed time

  /// The billed time of a new member's instance, to the end of the run.
  func newMember(_ type: InstanceTypeName, at site: SiteID) -> BilledTime {
    newTime(
      on: MarketID(site: site, type: type), .onDemand, launched: run.marketNow + run.spec.spot.startUp.pending,
      until: run.loadEnd,
      prices: .constant(run.spec.onDemandPrice(of: type, at: run.spec.sites[site.slot])))
  }

  /// The billed time of a fleet instance that is requested now, to the end of the epoch.
  func newInstance(_ role: NodeRole, at placement: Placement) -> BilledTime? {
    let (purchase, peers) = (placement.market, fleet.peers(role, in: .first))
    guard let pool = fleet.markets.pool(for: purchase, from: MarketID(placement), peers: peers) else { return nil }
    let settings = fleet.markets.settings[pool]
    return newTime(
      on: settings.id, purchase, launched: run.marketNow + settings.startUp.pending, until: currentEpochEnd,
      prices: settings.prices(purchase))
  }

  /// The price that an instance pays now, which on AWS is the one at the start of its instance-hour.
  func billedPrice(of fleetInstance: FleetInstance) -> HourlyRate {
    let now = fleet.markets.now
    let launched = fleet.markets.instances[fleetInstance.id.slot].phase.launched ?? now
    return run.spec.billingRule(at: fleetInstance.site)
      .price(of: fleet.markets.prices(of: fleetInstance.id), launched: launched, at: run.now)
  }

  /// How much less an instance costs if its provider ends it than if it is released at the same moment.
  func refund(ifRevoked life: InstanceLife) -> Money {
    func cost(endedBy cause: EndCause) -> Money {
      let ended = InstanceLife(
        instance: life.instance, market: life.market, purchase: life.purchase, launched: life.launched,
        ended: life.ended,
        endedBy: cause)
      return billedTime(of: ended, fleet.markets.prices(of: life.instance), hasEnded: true).cost(
        from: .zero, to: .distantFuture)
    }
    return cost(endedBy: .user) - cost(endedBy: .provider)
  }

  private func newTime(
    on market: MarketID, _ purchase: Purchase, launched: Instant, until end: Instant, prices: PriceSeries
  ) -> BilledTime {
    let life = InstanceLife(
      instance: InstanceID(0), market: market, purchase: purchase, launched: launched, ended: max(launched, end),
      endedBy: .user)
    return billedTime(of: life, prices)
  }

  /// An instance's billed time if it stays (to the end of the epoch if it is expendable, else of the run) or ends at
  /// `leaving`; nil if it is never launched, or stays stopped.
  func billedTime(of fleetInstance: FleetInstance, leaving: Instant? = nil) -> BilledTime? {
    let instance = fleet.markets.instances[fleetInstance.id.slot]
    let launched: Instant
    switch instance.phase {
    case .refused, .cancelled, .stopped: return nil
    case .ended:
      return InstanceLife(instance).map {
        billedTime(of: $0, fleet.markets.prices(of: fleetInstance.id), hasEnded: true)
      }
    case .pending:
      if leaving != nil { return nil }
      let isWaiting = instance.earlierLives.isEmpty && !fleetInstance.skipsStartUp
      launched = isWaiting ? instance.requested + run.spec.spot.startUp.pending : run.marketNow
    case .booting(let since), .running(let since): launched = since
    }
    let horizon = fleetInstance.isExpendable ? currentEpochEnd : run.loadEnd
    let end = [leaving, fleetInstance.lifeCycle.leavesAt, fleetInstance.lifeCycle.terminatesAt].compactMap { $0 }
      .reduce(horizon, min)
    let life = InstanceLife(
      instance: fleetInstance.id, market: instance.market, purchase: instance.purchase, launched: launched,
      ended: max(launched, end), endedBy: .user)
    return billedTime(of: life, fleet.markets.prices(of: fleetInstance.id))
  }

  private func billedTime(of life: InstanceLife, _ prices: PriceSeries, hasEnded: Bool = false) -> BilledTime {
    let rule = run.spec.billingRule(at: life.market.site)
    var time = BilledTime(life, prices: prices, rule: hasEnded ? rule : rule.whileRunning)
    // The first minute or hour is charged at its actual price, which the run knows; later time is projected at the
    // current price.
    time.known = max(run.marketNow, life.launched + .seconds(60))
    return time
  }

  // MARK: The end of the run

  /// Writes `cost.csv` and `prices.csv` once the markets have finished; returns the billed time of each instance.
  func close() throws -> [BilledTime] {
    guard run.spec.costs != nil else { return [] }
    let items = fleet.markets.lives.map { life in
      let (instance, rule) = (fleet[life.instance], run.spec.billingRule(at: life.market.site))
      return RunBill.Item(
        charge: InstanceCharge(life, prices: fleet.markets.prices(of: instance.id), rule: rule),
        name: fleet.records.label(of: instance), role: instance.billedRole,
        diskEnd: fleet.records.end(of: instance, in: fleet.markets).at)
    }
    let bill = RunBill(plan: run.plan, items: items, cpuHistory: run.traces.recorder.cpuHistory)
    let rows = try bill.rows(bytes: run.world.bytes, crossZoneBytes: run.world.crossZoneBytes)
    run.traces.recorder.rows.cost += rows
    if hasBudget { findOverrun(of: items.map(\.charge), total: Money(nanoUSD: rows.reduce(0) { $0 + $1.cost })) }
    run.traces.recorder.rows.prices += bill.prices(fleet.markets.settings)
    return items.map(\.charge.time)
  }

  private func findOverrun(of charges: [InstanceCharge], total: Money) {
    if let cap = run.spec.budget.total, total > cap {
      overrun = BudgetExcess(scope: .run, start: .zero, end: run.loadEnd, cost: total, cap: cap)
      return
    }
    guard let cap = run.spec.budget.perEpoch else { return }
    usage.record(charges.reduce(total) { $0 - $1.cost }, at: run.marketNow)
    var epochs = EpochCosts(length: run.spec.epochLength, count: currentEpoch + 1)
    for charge in charges { epochs.add(charge.time) }
    for (epoch, instances) in epochs.costs.enumerated() {
      let start = Instant.zero + run.spec.epochLength * Int64(epoch)
      let end = min(start + run.spec.epochLength, run.marketNow)
      let cost = instances + usageCost(from: start, to: end)
      if cost > overrun?.cost ?? cap {
        overrun = BudgetExcess(scope: .epoch, start: start, end: end, cost: cost, cap: cap)
      }
    }
  }

  /// By how much one more node would exceed the budget. A voter or an on-demand learner can never be dismissed to meet it.
  func excess(withNew role: NodeRole, at placement: Placement, replacing voter: NodeID? = nil) -> BudgetExcess? {
    let isPermanent = role == .voter || role == .learner && placement.market != .spot
    let added = isPermanent ? newMember(placement.instance, at: placement.site) : newInstance(role, at: placement)
    return excess(with: [added].compactMap { $0 }, replacing: voter)
  }

  var remarks: [Remark] { [overrun?.remark].compactMap { $0 } + estimateRemarks }

  /// The caveat for a bill that is based on estimated prices.
  private var estimateRemarks: [Remark] {
    guard run.spec.costs != nil else { return [] }
    let lives = fleet.markets.lives
    let sites = run.spec.pools.filter { pool in
      lives.contains { $0.market == pool.id && run.spec.priceSource(of: pool, $0.purchase) == .estimate }
    }.map(\.site)
    guard !sites.isEmpty else { return [] }
    return [Remark(.pricesEstimated, ["sites": Set(sites).sorted()])]
  }
}
