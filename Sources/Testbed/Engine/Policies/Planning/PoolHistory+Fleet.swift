import RaftBase

/// How a policy chooses among spot pools; by default the cheapest, and running nodes stay where they are.
struct PoolPreference {
  /// How much more expensive a pool seems for each node of the role in its zone, as a ratio.
  var crowding = 0.0
  /// A node moves when it costs this ratio more than its successor would; nil for never.
  var migrationSaving: Double?
}

extension PoolHistory {
  /// Keeps `count` nodes of a role at a site, in `market` if possible. Others stay until their successors serve.
  func maintain(
    _ count: Int, _ role: FleetRole, at site: SiteID, on market: Purchase, in observation: Observation,
    preference: PoolPreference = PoolPreference()
  ) -> [ProposedAction] {
    let count = min(count, observation.limits.instancesPerSite)
    let market = observation.spotOffers(at: site).isEmpty ? .onDemand : market
    let onDemand = observation.cheapestOffer(at: site, in: .onDemand)
    let offers = market == .spot ? spotOffers(at: site, in: observation) : [onDemand].compactMap { $0 }
    let present = observation.dismissalOrder(role == .observer ? .observer : .secretary, at: site)
    func isPreferred(_ node: NodeObservation) -> Bool {
      guard node.placement.market == market else { return false }
      guard market == .spot else { return true }
      guard let saving = preference.migrationSaving, let cheapest = offers.first else {
        return observation.isBargain(node.price, at: site)
      }
      // Crowding makes the policy pay more on purpose, which must not move the node again.
      let accepted = (1 + saving) * (1 + preference.crowding * Double(count))
      return observation.isBargain(node.price, at: site)
        && Double(node.price.microUSDPerHour) <= Double(cheapest.price.microUSDPerHour) * accepted
    }
    var (preferred, others) = (present.filter(isPreferred), present.filter { !isPreferred($0) })
    let reason = "\(count) \(role.rawValue) nodes wanted at \(observation.name(of: site))"
    var actions = preferred.trim(to: count, because: reason)
    actions += others.trim(to: count - preferred.count(where: \.isServing), because: reason)
    let missing = count - preferred.count - others.count
    if missing > 0, market == .spot, offers.isEmpty || isShort(site, in: observation) {
      return actions + observation.hire(missing, role, from: onDemand, because: "\(reason); spot capacity is short")
    }
    var zones = preferred.map(\.placement.zone)
    func score(_ offer: Offer) -> Double {
      let nodesInZone = zones.count { $0 == offer.placement.zone }
      return Double(offer.price.microUSDPerHour) * (1 + preference.crowding * Double(nodesInZone))
    }
    // A node and its successor both need the log, so a move waits until the leader can feed both.
    let feeds = role == .observer && !others.isEmpty ? FeedCapacity(observation) : nil
    let overlap = min(others.count, max(0, (feeds?.limitWithSpares(at: site) ?? .max) - count))
    // Moving to the preferred market waits for the end of an epoch, to avoid continuous retries at a site without
    // capacity.
    for _ in 0..<max(0, observation.trigger == nil ? missing + overlap : missing) {
      let offer = offers.min { score($0) < score($1) }
      zones.append(offer?.placement.zone)
      actions += observation.hire(1, role, from: offer, because: reason)
    }
    return actions
  }
}
