import Raft
import RaftBase

/// `spot-hedge`: SpotHedge of SkyServe (Mao et al., EuroSys 2025), for the observers of each site.
///
/// * The target `N` follows the load, after it has stayed high for `upscale_seconds` or low for `downscale_seconds`.
/// * `N + extra` spot nodes are requested, spread over the pools without a recent preemption. When fewer than two
///   such pools remain, all become eligible again.
/// * While only `S` spot nodes are ready, `min(N, N + extra - S)` on-demand nodes run.
///
/// Unlike a model server, a replica adds load to its source, so nodes beyond `N` are requested only while the source
/// can feed them.
struct SpotHedgePolicy: MembershipPolicy {
  private let values: PolicyParameters
  private let isOriginal: Bool
  private var secretaries: SecretaryRule
  private var secretaryPools: PoolHistory
  private var preempting: Set<Placement> = []
  private var upscale: [SiteID: RecommendationWindow] = [:]
  private var downscale: [SiteID: RecommendationWindow] = [:]
  private var streaks: [SiteID: (above: Streak, below: Streak)] = [:]
  private var rates: [SiteID: [(at: Instant, reads: Double)]] = [:]
  private var wanted: [SiteID: Int] = [:]

  init(_ values: PolicyParameters) {
    self.values = values
    isOriginal = values.word(.algorithm) == "original"
    secretaries = SecretaryRule(values)
    secretaryPools = PoolHistory(retry: values.span(.retry))
  }

  var wakeUps: Set<PolicyEvent.Kind> { [.start, .notice, .rebalance, .termination, .ready, .rejection] }

  mutating func decide(_ observation: Observation) -> [ProposedAction] {
    for site in observation.sites {
      let demand = ReadDemand(site, in: observation)
      wanted[site.id] = wanted[site.id].map { min($0, demand.limit()) }
      let reads = meanRate(at: site, now: observation.at)
      if isOriginal {
        let current = wanted[site.id] ?? demand.present
        let count = demand.recommendation(for: reads, at: values.number(.target), current: current)
        wanted[site.id] = delayed(count, current: current, at: site.id, epoch: observation.epochLength)
        continue
      }
      guard !observation.isTransferringState(at: site.id) else { continue }
      let count = demand.observers(for: reads, at: values.number(.target))
      let lowest = upscale[site.id, default: .init()].add(count, at: observation.at, length: values.span(.upscale))
        .lowest
      let range = downscale[site.id, default: .init()].add(count, at: observation.at, length: values.span(.downscale))
      wanted[site.id] = max(lowest, min(wanted[site.id] ?? 0, range.highest))
    }
    return react(to: observation)
  }

  private mutating func meanRate(at site: SiteObservation, now: Instant) -> Double {
    let recent =
      rates[site.id, default: []].filter { now - $0.at < values.span(.rateWindow) } + [
        (at: now, reads: site.reads.offeredPerSecond)
      ]
    rates[site.id] = recent
    return recent.reduce(0) { $0 + $1.reads } / Double(recent.count)
  }

  /// SkyServe adopts the latest recommendation after enough consecutive ones on the same side, or if it has no replica.
  private mutating func delayed(_ count: Int, current: Int, at site: SiteID, epoch: TimeSpan) -> Int {
    func decisions(_ delay: PolicyParameter) -> Int { max(1, Int(values.span(delay).nanoseconds / epoch.nanoseconds)) }
    var streak = streaks.removeValue(forKey: site) ?? (above: Streak(), below: Streak())
    let grows = streak.above.extend(if: count > current, until: decisions(.upscale))
    let shrinks = streak.below.extend(if: count < current, until: decisions(.downscale))
    if grows || shrinks || current == 0 { return count }
    streaks[site] = streak
    return current
  }

  mutating func react(to observation: Observation) -> [ProposedAction] {
    secretaryPools.record(observation)
    for event in observation.events {
      guard let pool = event.placement, pool.market == .spot else { continue }
      if event.kind == .ready { preempting.remove(pool) }
      if [.notice, .rebalance, .termination, .rejection].contains(event.kind) { preempting.insert(pool) }
    }
    var actions: [ProposedAction] = []
    for site in observation.sites {
      actions += hedge(at: site.id, ReadDemand(site, in: observation), observation)
      let count = secretaries.count(at: site.id, in: observation)
      actions += secretaryPools.maintain(count, .secretary, at: site.id, on: .spot, in: observation)
    }
    return actions
  }

  private mutating func hedge(at site: SiteID, _ demand: ReadDemand, _ observation: Observation) -> [ProposedAction] {
    let present = observation.dismissalOrder(.observer, at: site)
    wanted[site] = wanted[site] ?? present.count
    let target = min(max(values.count(.minimum), wanted[site] ?? 0), observation.limits.instancesPerSite)
    // Spares for observers that get no reads would only load their source.
    if !observation.observersServeReads, present.count >= target {
      return present.dropLast(target).map { ProposedAction(.dismiss($0.id), because: "it gets no reads") }
    }
    let base = min(target, values.count(.baseOnDemand))
    let extra = min(values.count(.extra), max(0, demand.limit() - target))
    let spotTarget = target > 0 ? target - base + extra : 0
    func isBargain(_ node: NodeObservation) -> Bool { observation.isBargain(node.price, at: site) }
    var spot = present.filter { $0.placement.market == .spot && isBargain($0) }
    var overpriced = present.filter { $0.placement.market == .spot && !isBargain($0) }
    var onDemand = present.filter { $0.placement.market == .onDemand }
    let reason = "\(spotTarget) spot nodes for a target of \(target) at \(observation.name(of: site))"
    var actions = spot.trim(to: spotTarget, because: reason)
    actions += overpriced.trim(
      to: target - (spot + onDemand).count(where: \.isServing), because: "more expensive than on demand")
    let ready = spot.count(where: \.isServing)
    let fallback = base + min(target - base, spotTarget - ready)
    let shortfall = "\(ready) of \(spotTarget) spot nodes are ready at \(observation.name(of: site))"
    let released = onDemand.trim(to: fallback, because: shortfall)
    // If the source cannot feed both kinds, spot nodes go first unless they are likely to be rejected.
    let isShort = secretaryPools.isShort(site, in: observation)
    var room = max(target, demand.limitWithSpares) - spot.count - onDemand.count
    let reserved = max(0, (isShort ? fallback : base) - onDemand.count)
    // SkyServe retries continuously. Here that would disable fast-forward for a whole shortage, so a retry waits for
    // the end of the epoch.
    if observation.trigger == nil || !isShort {
      var used = spot.map(\.placement)
      while used.count < spotTarget, room > reserved, let offer = nextPool(at: site, used: used, observation) {
        used.append(offer.placement)
        room -= 1
        actions += observation.hire(1, .observer, from: offer, because: reason)
      }
    }
    let offer = observation.cheapestOffer(at: site, in: .onDemand)
    return observation.hire(min(room, fallback - onDemand.count), .observer, from: offer, because: shortfall) + actions
      + released
  }

  private mutating func nextPool(at site: SiteID, used: [Placement], _ observation: Observation) -> Offer? {
    let offers = observation.spotOffers(at: site)
    if offers.count(where: { !preempting.contains($0.placement) }) < 2 { preempting.subtract(offers.map(\.placement)) }
    // SkyServe only distinguishes used from unused pools. The cheapest wins a tie.
    func use(_ offer: Offer) -> Int { min(used.count { $0 == offer.placement }, isOriginal ? 1 : .max) }
    return offers.filter { !preempting.contains($0.placement) }.min { use($0) < use($1) }
  }
}
