import Raft
import RaftBase

extension Observation {
  /// A site at which the spec has more voters than the group, apart from voters that lost their instances.
  func vacantSite(in group: GroupObservation) -> SiteID? {
    // The spec's learners follow its voters.
    let sites = limits.newGroupSites.prefix(limits.votersPerGroup)
    let taken = (group.voters + group.joining).compactMap(node).filter(\.isStaying).map(\.site)
    return sites.first { site in taken.count { $0 == site } < sites.count { $0 == site } }
  }

  /// A request for one voter if the configuration has fewer than the spec, and no change is in progress.
  func missingVoter(of group: GroupObservation, from offer: (SiteID) -> Offer?) -> ProposedAction? {
    guard group.voters.count < limits.votersPerGroup, !group.isChangePending,
      let offer = vacantSite(in: group).flatMap(offer)
    else { return nil }
    let site = offer.placement.site
    let lacksWitness = group.witnesses.count { node($0)?.site == site } < limits.witnessSites.count { $0 == site }
    return ProposedAction(
      lacksWitness
        ? .addWitness(group: group.id, at: offer.placement) : .addVoter(group: group.id, at: offer.placement),
      because: "the group has \(group.voters.count) of \(limits.votersPerGroup) voters")
  }
}
