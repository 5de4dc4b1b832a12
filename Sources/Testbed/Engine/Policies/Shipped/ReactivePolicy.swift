import Raft
import RaftBase

/// `reactive`: thresholds on the utilisation of the leader and of each site's replicas in the last epoch (paper 3.4).
///
/// * Leader above `high`: one secretary at the site with most followers that no secretary relays to, if at least two.
///   A saturated leader gets one at every such site.
/// * Leader below `low` for `patience` epochs: one secretary less, where that costs the fewest copies, unless the
///   leader would then be above `high` again.
/// * A site's replicas (see ``ReadDemand``) above `high` on average: one observer there. Below `low` for `patience` epochs: one
///   less, the newest, unless the rest would then be above `high`.
///
/// A starting node counts as already serving, so that one overload does not cause two hires. A node under notice does
/// not count.
package struct ReactivePolicy: MembershipPolicy {
  package struct Settings: Hashable, Sendable {
    /// The utilisation above which a node is hired, in 0 ... 1; by default 0.7.
    package var high: Double
    /// The utilisation below which a node is dismissed, in 0 ... 1; by default 0.3.
    package var low: Double
    /// Consecutive epochs below `low` before a node is dismissed; by default 3.
    package var patience: Int
    /// The market to hire in; nil means the cheapest; by default spot.
    package var market: Purchase?
    /// Followers that one secretary serves; by default 8.
    package var followersPerSecretary: Int

    package init(
      high: Double = 0.7, low: Double = 0.3, patience: Int = 3, market: Purchase? = .spot,
      followersPerSecretary: Int = 8
    ) {
      self.high = high
      self.low = low
      self.patience = max(1, patience)
      self.market = market
      self.followersPerSecretary = max(1, followersPerSecretary)
    }
  }

  package let settings: Settings
  private var idleLeader: [GroupID: Streak] = [:]
  private var idleReads: [SiteID: Streak] = [:]

  package init(_ settings: Settings = Settings()) { self.settings = settings }

  /// Relieves each leader, then sizes each site for its reads.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    var actions: [ProposedAction] = []
    for group in observation.groups {
      let layout = GroupLayout(group, in: observation)
      if observation.limits.fleetRoles.contains(.secretary), let leader = observation.leader(of: group) {
        actions += relieve(leader, of: group, layout, observation)
      }
    }
    if observation.limits.fleetRoles.contains(.observer) {
      for site in observation.sites {
        actions += serveReads(at: site, observation)
      }
    }
    return actions
  }

  private mutating func relieve(
    _ leader: NodeObservation, of group: GroupObservation, _ layout: GroupLayout, _ observation: Observation
  ) -> [ProposedAction] {
    let busy = leader.utilisation
    let isIdle = idleLeader[group.id, default: Streak()].extend(
      if: busy < settings.low && !observation.hasOutage, until: settings.patience)
    if busy > settings.high { return hireSecretaries(for: leader, layout, observation) }
    guard isIdle else { return [] }
    func copies(without id: NodeID?) -> Int {
      layout.copies { site in layout.fleet(.secretary, at: site).filter { $0.id != id }.count }
    }
    let candidates = layout.fleet.filter { $0.role == .secretary }.map { (node: $0, copies: copies(without: $0.id)) }
    guard let least = candidates.min(by: { ($0.copies, $1.node.id) < ($1.copies, $0.node.id) }),
      busy * Double(least.copies) / Double(max(1, copies(without: nil))) < settings.high
    else { return [] }
    idleLeader[group.id, default: Streak()].reset()
    let reason = "leader busy \(percent(busy)), below \(percent(settings.low)) for long enough"
    return [ProposedAction(.dismiss(least.node.id), because: reason)]
  }

  private func hireSecretaries(
    for leader: NodeObservation, _ layout: GroupLayout, _ observation: Observation
  ) -> [ProposedAction] {
    guard observation.replicationLoad(of: leader, copies: layout.copiesToMembers) >= ReadCost.noiseFloor else {
      return []
    }
    let unassigned = observation.sites.map { site in
      let relayed = layout.fleet(.secretary, at: site.id).count * settings.followersPerSecretary
      return (site: site, count: layout.followers[site.id, default: 0] - relayed)
    }
    let ranked = unassigned.filter { $0.count >= 2 }.sorted { ($1.count, $0.site.id) < ($0.count, $1.site.id) }
    // Connections share a saturated NIC equally, so a site behind one secretary would lose bandwidth to the others and lag.
    return ranked.prefix(leader.isSaturated ? ranked.count : 1).flatMap { site, count in
      observation.hire(
        1, .secretary, from: observation.cheapestOffer(at: site.id, in: settings.market),
        because: "leader busy \(percent(leader.utilisation)), \(count) followers of \(site.name) without a secretary")
    }
  }

  private mutating func serveReads(at site: SiteObservation, _ observation: Observation) -> [ProposedAction] {
    let demand = ReadDemand(site, in: observation)
    let (needed, used) = (demand.observers(at: settings.high), demand.utilisation(observers: demand.present))
    let isIdle = idleReads[site.id, default: Streak()].extend(
      if: used < settings.low && !demand.hasOutage || !observation.observersServeReads, until: settings.patience)
    let reason = "servers of reads at \(site.name) busy \(percent(used))"
    if needed > demand.present {
      let offer = observation.cheapestOffer(at: site.id, in: settings.market)
      let count = demand.firstObserversTakeAllReads ? needed : 1
      return observation.hire(
        count, .observer, from: offer,
        because: used > settings.high ? reason : "reads at \(site.name) need a local replica"
      )
    }
    if demand.present > demand.limit() {
      var observers = observation.dismissalOrder(.observer, at: site.id)
      return observers.trim(to: demand.limit(), because: "the leader cannot feed it")
    }
    guard isIdle, needed < demand.present,
      let newest = observation.nodes.filter({ $0.site == site.id && $0.role == .observer && $0.isStaying })
        .min(by: { $0.isNewer(than: $1) })
    else { return [] }
    idleReads[site.id, default: Streak()].reset()
    return [ProposedAction(.dismiss(newest.id), because: "\(reason) for long enough")]
  }
}
