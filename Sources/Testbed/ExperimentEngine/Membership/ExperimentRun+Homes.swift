import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies

/// The sites that the groups of a Multi-Raft run are led from.
struct LeaderHomes {
  /// By group; empty where the leader's site does not matter.
  var sites: [SiteID] = []
  /// Groups whose leadership is about to be transferred home.
  var returning: Set<GroupID> = []
  /// The voter that is to be the first leader, until it has led.
  var firstLeader: NodePlan?

  init(_ plan: RunPlan) {
    firstLeader = plan.firstLeader
    guard plan.spec.system == .multiRaft else { return }
    sites = (0..<plan.spec.group.count).map { plan.homes[$0 % plan.homes.count] }
  }
}

/// Keeps the leaders of several groups spread over the sites.
extension ExperimentRun {
  /// Moves leadership to `group.leader` if another site won the first election, as it may among real processes.
  func pinFirstLeader() {
    guard let wanted = homes.firstLeader else { return }
    if let leader = leader(of: .first) {
      guard site(of: leader) != wanted.site, status(of: wanted.id).isUp else { return homes.firstLeader = nil }
      world.send(.transferLeadership(to: wanted.id, effect: .leads(wanted.id)), to: leader)
    }
    timeline.add(.pinFirstLeader, at: now + plan.transferTimeout)
  }

  /// After an election away from a group's home, schedules a transfer back.
  func watchHome(of group: GroupID) {
    guard let delay = plan.spec.group.leaderHomeAfter, isAway(group), homes.returning.insert(group).inserted else {
      return
    }
    timeline.add(.bringHome(group), at: now + delay)
  }

  /// Transfers leadership of a group to its home, and retries until it is there or the group is gone.
  func bringHome(_ group: GroupID) {
    guard let delay = plan.spec.group.leaderHomeAfter, let voters = groups.first(where: { $0.id == group })?.1.voters,
      isAway(group)
    else {
      homes.returning.remove(group)
      return
    }
    let target = voters.first { site(of: $0) == homes.sites[group.place] && status(of: $0) == .running }
    if let leader = leader(of: group), let target {
      world.send(.transferLeadership(to: target, effect: .leads(target)), to: leader)
    }
    timeline.add(.bringHome(group), at: now + delay)
  }

  /// A fault or a policy moves leadership: the group's home moves with it.
  func setHome(of group: GroupID, to site: SiteID) {
    if group.place < homes.sites.count { homes.sites[group.place] = site }
  }

  private func isAway(_ group: GroupID) -> Bool {
    guard group.place < homes.sites.count else { return false }
    return leader(of: group).map { site(of: $0) != homes.sites[group.place] } ?? true
  }
}
