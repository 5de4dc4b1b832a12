import Raft
import RaftBase

/// The spot markets of a run and every instance that came from them: a state machine over time.
///
/// The caller moves time with ``advance(to:)``, which returns what happened in a deterministic order: by instant;
/// within one, kills, launches, ready instances, rebalance signals, notices; within these by instance. Requests and
/// dismissals happen at ``now``.
///
/// Random events belong to pools. Every stream is keyed by the name of a pool or site and by the run's clock, never by a
/// request, so two policies with one seed face the same shocks, shortages and revocation events.
package struct SpotMarkets: Sendable {
  /// The markets, in the order in which they were given.
  package let settings: [MarketSettings]
  /// The current time.
  package private(set) var now: Instant = .zero
  /// Every instance ever requested, indexed by ID.
  package internal(set) var instances: [Instance] = []

  var spotStates: [SpotInstanceState] = []
  var pools: [SpotPool]
  var shocks: [ShockProcess]
  var queue = MarketQueue()
  /// When the outage of each failed pool ends.
  private var outageEnds: [MarketID: Instant] = [:]
  /// By market: its lifetime model's interruptions per hour.
  let lifetimeRates: [Double]

  /// Opens the markets at time zero.
  ///
  /// Throws ``MarketError/repeatedMarket(_:)`` and ``MarketError/invalidMarket(_:_:)``.
  package init(_ settings: [MarketSettings], random: RandomSource) throws(MarketError) {
    for (index, market) in settings.enumerated() {
      if settings[..<index].contains(where: { $0.id == market.id }) { throw .repeatedMarket(market.id) }
      if let fault = market.fault { throw .invalidMarket(market.id, fault) }
    }
    var random = random
    self.settings = settings
    let seed = random.next()
    // Most pools share one model, and analysing one takes thousands of evaluations.
    var curves: [AnyHashable: HazardCurve] = [:]
    pools = settings.map { market in
      SpotPool(market, seed: seed) { model in
        let curve = curves[AnyHashable(model)] ?? HazardCurve(model)
        curves[AnyHashable(model)] = curve
        return curve
      }
    }
    lifetimeRates = settings.map { $0.revocation.base.lifetime?.interruptionsPerHour ?? 0 }
    shocks = ShockProcess.all(of: settings, seed: seed)
    for index in shocks.indices { queue.add(.shock(process: index), at: shocks[index].nextShock(after: .zero)) }
    for index in settings.indices { planFall(in: index, after: .zero) }
  }

  /// The time of the next scheduled event, or nil if there is none.
  package var nextEvent: Instant? { queue.first?.at }

  /// The index in ``settings`` of the pool that would serve a request now; nil if there is none.
  ///
  /// Without a zone, that is the zone with the fewest of `peers` among those that have capacity and are not `closed`. Peers that
  /// are `down` count only in a tie. After that, `witnesses` count least, and then the first zone wins.
  package func pool(
    for purchase: Purchase, from market: MarketID, peers: [InstanceID] = [], down: Set<InstanceID> = [],
    witnesses: Set<InstanceID> = [], closed: Set<MarketID> = []
  ) -> Int? {
    func rank(_ index: Int) -> (Int, Int, Int, Int) {
      let id = settings[index].id
      let pending = peers.count {
        let peer = instances[$0.slot]
        return peer.market == id && peer.purchase == .spot && peer.phase == .pending
      }
      let local = peers.filter {
        instances[$0.slot].market.site == id.site && instances[$0.slot].market.zone == id.zone
      }
      return (
        isDown(index) || purchase == .spot && refusal(of: index, pending: pending) != nil ? 1 : 0,
        local.count { !down.contains($0) }, local.count, local.count { !witnesses.contains($0) }
      )
    }
    return settings.indices.filter { market.covers(settings[$0].id) && !closed.contains(settings[$0].id) }
      .min { rank($0) < rank($1) }
  }

  /// Requests an instance; events report the outcome. See ``pool(for:from:peers:down:witnesses:closed:)`` for a market without a zone.
  ///
  /// Throws ``MarketError/unknownMarket(_:)``.
  package mutating func request(
    _ purchase: Purchase, from market: MarketID, peers: [InstanceID] = [], down: Set<InstanceID> = [],
    witnesses: Set<InstanceID> = [], closed: Set<MarketID> = [], repeating recorded: RecordedLife = RecordedLife()
  ) throws(MarketError) -> InstanceID {
    guard let index = pool(for: purchase, from: market, peers: peers, down: down, witnesses: witnesses, closed: closed)
    else {
      throw .unknownMarket(market)
    }
    let id = InstanceID(UInt32(instances.count))
    instances.append(Instance(id: id, market: settings[index].id, purchase: purchase, requested: now, phase: .pending))
    spotStates.append(SpotInstanceState(market: index, recorded: recorded))
    scheduleLaunch(of: id, after: settings[index].startUp.pending)
    return id
  }

  /// Makes pools reject every request until `end`, or for as long as an earlier outage lasts.
  package mutating func beginOutage(of failed: [MarketID], until end: Instant) {
    for pool in failed { outageEnds[pool] = max(end, outageEnds[pool] ?? end) }
  }

  package mutating func endOutage(of recovered: [MarketID]) {
    for pool in recovered { outageEnds[pool] = nil }
  }

  func isDown(_ index: Int) -> Bool { outageEnds[settings[index].id].map { now < $0 } ?? false }

  /// Ends the run, and terminates all remaining instances.
  package mutating func finish() {
    for instance in instances { end(instance.id, by: .endOfRun) }
  }

  /// Advances time and returns the events up to and including `instant`. An earlier time has no effect.
  package mutating func advance(to instant: Instant) -> [MarketEvent] {
    var events: [MarketEvent] = []
    while let entry = queue.first, entry.at <= instant {
      queue.removeFirst()
      now = max(now, entry.at)
      if let event = perform(entry.task) { events.append(event) }
    }
    now = max(now, instant)
    return events
  }

  /// An instance's price over time.
  package func prices(of id: InstanceID) -> PriceSeries {
    settings[spotStates[id.slot].market].prices(instances[id.slot].purchase)
  }

  /// Why the provider has decided to revoke an instance; nil if it has not.
  package func scheduledCause(of id: InstanceID) -> RevocationCause? { spotStates[id.slot].scheduled?.cause }

  /// The lives that have ended, in request order. After the run, these are all that is billed.
  package var lives: [InstanceLife] { instances.flatMap { $0.earlierLives + [InstanceLife($0)].compactMap { $0 } } }

  /// Keeps an instance that has just ended, so that it can start again.
  package mutating func keepStopped(_ id: InstanceID) {
    guard let life = InstanceLife(instances[id.slot]) else { preconditionFailure("\(id) has not ended") }
    instances[id.slot].earlierLives.append(life)
    instances[id.slot].phase = .stopped
    (spotStates[id.slot].scheduled, spotStates[id.slot].recorded) = (nil, RecordedLife())
  }

  /// Launches a stopped instance after a delay, by default that of a request. If its pool has no capacity then, it is refused and
  /// stays stopped, unless it `waitsForCapacity`.
  package mutating func start(_ id: InstanceID, after delay: TimeSpan? = nil, waitsForCapacity: Bool) {
    precondition(instances[id.slot].phase == .stopped, "\(id) is not stopped")
    instances[id.slot].phase = .pending
    spotStates[id.slot].waitsForCapacity = waitsForCapacity
    scheduleLaunch(of: id, after: delay ?? settings[spotStates[id.slot].market].startUp.pending)
  }

  /// Undoes a launch for which there is no real machine, so that it is not billed; false if the instance has already ended.
  package mutating func reject(_ id: InstanceID, _ reason: RejectionReason) -> Bool {
    guard end(id, by: .provider) else { return false }
    instances[id.slot].phase = .refused(at: now, reason)
    return true
  }

  /// Terminates an instance, or cancels its request; false if it has already ended. `time` dates a loss that was detected late.
  @discardableResult
  package mutating func end(_ id: InstanceID, by cause: EndCause, at time: Instant = .distantFuture) -> Bool {
    switch instances[id.slot].phase {
    case .pending, .stopped: instances[id.slot].phase = .cancelled(at: now)
    case .booting(let launched), .running(let launched):
      instances[id.slot].phase = .ended(launched: launched, at: max(launched, min(time, now)), by: cause)
    case .refused, .cancelled, .ended: return false
    }
    pools[spotStates[id.slot].market].running.removeAll { $0 == id }
    vacateSlot(id)
    return true
  }
}
