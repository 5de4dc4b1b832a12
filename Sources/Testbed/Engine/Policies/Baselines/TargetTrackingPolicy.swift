import Raft
import RaftBase

/// `target-tracking` and `on-demand`: the rule of the Kubernetes Horizontal Pod Autoscaler, per site.
///
/// The recommended number of replicas is `ceil(replicas × utilisation / target)`, unless the utilisation is within the
/// tolerance of the target. Scaling out is rate-limited; scaling in uses the highest recommendation of the stabilization window.
/// As with Karpenter, a node is replaced from its notice on, and on-demand nodes stand in while spot capacity is short.
struct TargetTrackingPolicy: MembershipPolicy {
  private static let scaleUpPeriod = TimeSpan.seconds(15)

  private let market: Purchase
  private let isOriginal: Bool
  private let scaleUp: (pods: Int, percent: Int)
  private let target: Double
  private let tolerance: Double
  private let minimum: Int
  private let stabilization: TimeSpan
  private var pools: PoolHistory
  private var secretaries: SecretaryRule
  private var windows: [SiteID: RecommendationWindow] = [:]
  /// The sizes before the decisions of the last ``scaleUpPeriod``.
  private var sizes: [SiteID: RecommendationWindow] = [:]
  private var wanted: [SiteID: Int] = [:]

  init(_ values: PolicyParameters, market: Purchase) {
    self.market = market
    isOriginal = values.word(.algorithm) == "original"
    scaleUp = (values.count(.scaleUpPods), values.count(.scaleUpPercent))
    (target, tolerance) = (values.number(.target), values.number(.tolerance))
    (minimum, stabilization) = (values.count(.minimum), values.span(.stabilization))
    pools = PoolHistory(retry: values.span(.retry))
    secretaries = SecretaryRule(values)
  }

  var wakeUps: Set<PolicyEvent.Kind> { [.start, .notice, .rebalance, .termination, .ready, .rejection] }

  mutating func decide(_ observation: Observation) -> [ProposedAction] {
    for site in observation.sites {
      let demand = ReadDemand(site, in: observation)
      let current = min(wanted[site.id] ?? observation.dismissalOrder(.observer, at: site.id).count, demand.limit())
      wanted[site.id] = current
      guard isOriginal || !observation.isTransferringState(at: site.id) else { continue }
      // The HPA starts its window with the initial size, so a first low measurement dismisses nothing.
      if isOriginal, windows[site.id] == nil {
        _ = windows[site.id, default: .init()].add(current, at: observation.at, length: stabilization)
      }
      let recommended = recommendation(at: site, current: current, demand, observation)
      let range = windows[site.id, default: .init()].add(recommended, at: observation.at, length: stabilization)
      let limit = scaleUpLimit(at: site.id, current: max(minimum, current), demand, now: observation.at)
      wanted[site.id] = max(min(recommended, limit), min(current, range.highest))
    }
    return react(to: observation)
  }

  private func recommendation(at site: SiteObservation, current: Int, _ demand: ReadDemand, _ observation: Observation)
    -> Int
  {
    func ratio(_ observers: Int) -> Double { demand.utilisation(observers: observers) / target }
    let hasReplicas = demand.members + Double(current) > 0
    guard isOriginal else {
      return hasReplicas && abs(ratio(current) - 1) <= tolerance ? current : demand.observers(at: target)
    }
    let serving = observation.nodes.count {
      $0.site == site.id && $0.role == .observer && $0.isServing && !$0.isDismissed
    }
    let ofReady = ratio(min(current, serving))
    // Unready replicas count as idle when scaling out, which must not turn into scaling in, and otherwise not at all.
    let deviation = ofReady > 1 ? ratio(current) - 1 : 1 - ofReady
    if hasReplicas, deviation <= tolerance { return current }
    return demand.recommendation(for: site.reads.offeredPerSecond, at: target, current: current)
  }

  /// The most observers that the rate limit allows now.
  private mutating func scaleUpLimit(at site: SiteID, current: Int, _ demand: ReadDemand, now: Instant) -> Int {
    guard scaleUp != (0, 0) else { return .max }
    let start = sizes[site, default: .init()].add(current, at: now, length: Self.scaleUpPeriod).lowest
    let relative = (demand.members + Double(start)) * Double(scaleUp.percent) / 100
    return max(demand.smallestStep, start + max(scaleUp.pods, Int(relative.rounded(.up))))
  }

  mutating func react(to observation: Observation) -> [ProposedAction] {
    pools.record(observation)
    var actions: [ProposedAction] = []
    for site in observation.sites.map(\.id) {
      let observers = wanted[site] ?? observation.dismissalOrder(.observer, at: site).count
      wanted[site] = observers
      actions += pools.maintain(max(minimum, observers), .observer, at: site, on: market, in: observation)
      let count = secretaries.count(at: site, in: observation)
      actions += pools.maintain(count, .secretary, at: site, on: market, in: observation)
    }
    return actions
  }
}
