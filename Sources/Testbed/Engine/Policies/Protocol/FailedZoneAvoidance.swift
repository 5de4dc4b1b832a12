import Raft
import RaftBase

/// Hides the offers of failed zones from a policy, which would otherwise repeat its request where it was rejected.
package struct FailedZoneAvoidance: PolicyWrapper {
  package var policy: any MembershipPolicy

  package init(_ policy: any MembershipPolicy) { self.policy = policy }

  package var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps }

  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    policy.decide(observation.withoutFailedZones)
  }

  package mutating func react(to observation: Observation) -> [ProposedAction] {
    policy.react(to: observation.withoutFailedZones)
  }
}

extension Observation {
  /// Without the zones whose on-demand pools rejected a request in the last minute or epoch, as only a failed zone's do.
  package var withoutFailedZones: Observation {
    let retry = max(TimeSpan.seconds(60), epochLength)
    let failed = (offers + reservedOffers).filter {
      $0.placement.market == .onDemand && $0.rejectedAt.map { at - $0 <= retry } == true
    }
    var view = self
    for zone in failed.map(\.placement) {
      view.offers.removeAll { $0.placement.isInZone(of: zone) }
      view.reservedOffers.removeAll { $0.placement.isInZone(of: zone) }
    }
    return view
  }
}
