import Raft
import RaftBase

/// What the platform under an autoscaler does: it evicts crashed nodes of the fleet, and launches nothing in a failed zone.
struct CrashAvoidance: PolicyWrapper {
  private struct Zone: Hashable {
    let site: SiteID
    let name: String?

    init(_ placement: Placement) { (site, name) = (placement.site, placement.zone) }
  }

  var policy: any MembershipPolicy
  /// How long a zone is avoided after the last sign of its failure.
  private let retry: TimeSpan
  private var failedAt: [Zone: Instant] = [:]

  init(_ policy: any MembershipPolicy, retry: TimeSpan) { (self.policy, self.retry) = (policy, retry) }

  var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps }

  mutating func decide(_ observation: Observation) -> [ProposedAction] {
    let view = view(of: observation)
    return evictions(observation) + policy.decide(view)
  }

  mutating func react(to observation: Observation) -> [ProposedAction] {
    let view = view(of: observation)
    return evictions(observation) + policy.react(to: view)
  }

  private func isEvicted(_ node: NodeObservation) -> Bool {
    node.fleetRole != nil && node.state == .down && node.isStaying
  }

  private func evictions(_ observation: Observation) -> [ProposedAction] {
    observation.nodes.filter(isEvicted).map { ProposedAction(.dismiss($0.id), because: "it is down") }
  }

  private mutating func view(of observation: Observation) -> Observation {
    for node in observation.nodes where node.state == .down { failedAt[Zone(node.placement)] = observation.at }
    for node in observation.nodes where node.state == .running { failedAt[Zone(node.placement)] = nil }
    for event in observation.events where event.kind == .rejection {
      if let pool = event.placement, pool.market == .onDemand { failedAt[Zone(pool)] = observation.at }
    }
    failedAt = failedAt.filter { observation.at - $0.value <= retry }
    func hasFailed(_ offer: Offer) -> Bool { failedAt[Zone(offer.placement)] != nil }
    let sitesWithChoice = Set(observation.offers.filter { !hasFailed($0) }.map(\.placement.site))
    var view = observation
    view.offers.removeAll { hasFailed($0) && sitesWithChoice.contains($0.placement.site) }
    for index in view.nodes.indices where isEvicted(view.nodes[index]) { view.nodes[index].isDismissed = true }
    return view
  }
}
