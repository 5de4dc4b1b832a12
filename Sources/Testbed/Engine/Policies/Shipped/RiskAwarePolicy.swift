import Raft
import RaftBase

/// `risk-aware`: sizes each site for the load that it will have when a new node can serve, and hedges only where it pays.
///
/// * **Lead time** is start-up, boot and state transfer. The load is forecast for one epoch plus that time. A slow transfer
///   also burdens its source, so the policy then looks further ahead, hires one node at a time, and keeps nodes longer.
///   Observers that take all of a site's reads from the members are hired together.
/// * **Capacity** is that of the busiest replica, since reads are shared equally and the leader has other work.
/// * **Notices** that are longer than the lead time make revocations harmless. Otherwise nodes are spread over zones, and
///   a spare is added if the expected share of time in overload exceeds `risk`.
/// * A node moves to a cheaper pool when the saving is worth a new node.
struct RiskAwarePolicy: MembershipPolicy {
  /// Avoiding a state transfer is worth this multiple of its duration.
  private static let transferPatience = 20.0
  /// The weight of the newest epoch in the estimates of capacity.
  private static let weight = 0.3

  private struct Site {
    var load = LoadForecast()
    /// The utilisation that one read per second causes.
    var costOfRead: Double?
    /// The utilisation of the busiest replica without its reads.
    var overhead = 0.0
    var window = RecommendationWindow()
    var wanted: Int?
  }

  private let values: PolicyParameters
  private var pools: PoolHistory
  private var secretaries: SecretaryRule
  private var sites: [SiteID: Site] = [:]

  init(_ values: PolicyParameters) {
    self.values = values
    pools = PoolHistory(retry: values.span(.retry))
    secretaries = SecretaryRule(values)
  }

  var wakeUps: Set<PolicyEvent.Kind> { [.start, .notice, .rebalance, .termination, .ready, .rejection] }

  mutating func decide(_ observation: Observation) -> [ProposedAction] {
    for site in observation.sites {
      var state = sites[site.id] ?? Site()
      let demand = ReadDemand(site, in: observation)
      if !demand.hasOutage { state.load.observe(site.reads.offeredPerSecond) }
      state.wanted = state.wanted.map { min($0, demand.limit()) }
      if !observation.isTransferringState(at: site.id), !demand.hasOutage {
        Self.smoothCosts(&state, demand)
        resize(&state, at: site.id, demand, observation)
      }
      sites[site.id] = state
    }
    return react(to: observation)
  }

  mutating func react(to observation: Observation) -> [ProposedAction] {
    pools.record(observation)
    let times = LeadTime(observation)
    // A move costs a boot and a state transfer, and its saving is assumed to last an hour.
    let preference = PoolPreference(
      crowding: times.uncovered > 0 ? 0.1 : 0,
      migrationSaving: 0.05 + (times.total + Self.transferPatience * times.transfer) / 3_600)
    var actions: [ProposedAction] = []
    for site in observation.sites.map(\.id) {
      let wanted = sites[site]?.wanted ?? observation.dismissalOrder(.observer, at: site).count
      sites[site, default: Site()].wanted = wanted
      let counts = [(FleetRole.observer, max(values.count(.minimum), wanted))]
      for (role, count) in counts + [(.secretary, secretaries.count(at: site, in: observation))] {
        actions += pools.maintain(count, role, at: site, on: .spot, in: observation, preference: preference)
      }
    }
    return actions
  }

  private static func smoothCosts(_ state: inout Site, _ demand: ReadDemand) {
    // Retries inflate the cost, so an epoch with many failures counts only if nothing else is known.
    guard let cost = demand.costOfRead, state.costOfRead == nil || !demand.isFailing else { return }
    state.overhead += (state.costOfRead == nil ? 1 : weight) * (demand.overhead.peak - state.overhead)
    state.costOfRead = state.costOfRead.map { $0 + weight * (cost - $0) } ?? cost
  }

  private func resize(_ state: inout Site, at site: SiteID, _ demand: ReadDemand, _ observation: Observation) {
    let times = LeadTime(observation)
    let patience = Self.transferPatience * times.transfer
    let epochs = 1.5 + (times.total + patience) / observation.epochLength.seconds
    let load = state.load.peak(within: epochs, margin: values.number(.margin))
    let work = load * (state.costOfRead ?? 0)
    let target = values.number(.target)
    let capacity = work / max(target - state.overhead, target / 3)
    var observers = demand.observers(providing: capacity, for: load, at: target)

    let hazard = observation.nodes.filter {
      observation.sharesReads($0, at: site) && $0.isStaying && $0.placement.market == .spot
    }
    .reduce(0) { $0 + (observation.offer(for: $1.placement)?.interruptionsPerHour ?? 0) }
    let overloads = work > 0 && work > (demand.members + Double(observers - 1)) * (1 - state.overhead)
    if overloads, observers < demand.limitWithSpares, hazard * times.uncovered / 3_600 > values.number(.risk) {
      observers += 1
    }

    let current = state.wanted ?? 0
    let recent = state.window.add(observers, at: observation.at, length: TimeSpan(seconds: patience))
    var wanted = max(observers, min(current, recent.highest))
    let isSlow = times.transfer > observation.provider.boot.seconds / 2 + 1
    if isSlow, !demand.firstObserversTakeAllReads { wanted = min(wanted, current + 1) }
    state.wanted = wanted
  }
}

/// How long a new node takes until it serves, in seconds.
private struct LeadTime {
  let transfer: Double
  let total: Double
  /// The part that a notice does not cover.
  let uncovered: Double

  init(_ observation: Observation) {
    let bandwidth = observation.offers.compactMap(\.egressBytesPerSecond).min() ?? .infinity
    transfer = min(Double(observation.groups.first?.stateBytes ?? 0) / bandwidth, 3_600)
    total = (observation.provider.startUp + observation.provider.boot).seconds + transfer
    uncovered = max(0, total - observation.provider.notice.seconds)
  }
}
