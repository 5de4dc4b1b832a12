import RaftBase

/// Keeps a policy's fleet out of the pools that exist only for overridden members, such as a tie-breaker's small type.
package struct ReservedPools: PolicyWrapper {
  package var policy: any MembershipPolicy
  private let pools: [Placement]

  /// The markets of `pools` do not matter.
  package init(_ policy: any MembershipPolicy, pools: [Placement]) { (self.policy, self.pools) = (policy, pools) }

  package var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps }

  package mutating func decide(_ observation: Observation) -> [ProposedAction] { policy.decide(view(of: observation)) }

  package mutating func react(to observation: Observation) -> [ProposedAction] {
    policy.react(to: view(of: observation))
  }

  private func view(of observation: Observation) -> Observation {
    func isReserved(_ offer: Offer) -> Bool {
      let place = offer.placement
      return pools.contains { $0.site == place.site && $0.zone == place.zone && $0.instance == place.instance }
    }
    var view = observation
    (view.offers, view.reservedOffers) = (
      observation.offers.filter { !isReserved($0) }, observation.offers.filter(isReserved)
    )
    return view
  }
}
