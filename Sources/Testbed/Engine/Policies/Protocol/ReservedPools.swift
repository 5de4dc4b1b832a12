import RaftBase

/// Keeps a policy's fleet out of the pools that exist only for overridden members, such as a tie-breaker's small type, and out of
/// those whose memory is too small for the state.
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
      return !offer.holdsState
        || pools.contains { $0.site == place.site && $0.zone == place.zone && $0.instance == place.instance }
    }
    var view = observation
    (view.offers, view.reservedOffers) = (
      observation.offers.filter { !isReserved($0) }, observation.offers.filter(isReserved)
    )
    for index in view.forecasts.indices { view.forecasts[index].offers.removeAll { !$0.holdsState } }
    return view
  }
}
