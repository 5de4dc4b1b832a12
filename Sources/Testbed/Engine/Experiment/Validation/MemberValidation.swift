import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies

/// Checks `group.leader`, members on spot instances, and when added members can exist.
extension Validation {
  func checkMembers() {
    checkFirstLeader()
    checkMemberOverrides()
    checkQuorum()
    var spotKeys = spec.group.market == .spot ? ["group.market"] : []
    if spec.group.learnerMarket == .spot { spotKeys.append("group.learner_market") }
    for (position, item) in spec.group.overrides.enumerated() where item.values.market == .spot {
      spotKeys.append("group.overrides[\(position)].market")
    }
    let startUp = spec.spot.startUp.pending + spec.spot.startUp.boot
    for (position, timed) in spec.faults.enumerated() {
      guard let member = timed.fault.addedMember else { continue }
      if member.market == .spot { spotKeys.append("faults[\(position)].market") }
      guard knowsDuration, case .once(let moment) = timed.timing, moment + startUp >= spec.duration else { continue }
      reading.warn(
        "faults[\(position)].add",
        "found a node that needs \(DurationText.format(startUp)) for spot.start_up and spot.boot: the run ends before it "
          + "joins")
    }
    if let key = spotKeys.first, !spec.budget.isUnlimited {
      reading.refuse(
        key, "found spot together with a budget, expected on-demand: members cannot be dismissed when prices rise")
    }
  }

  private func checkFirstLeader() {
    guard let site = spec.group.leader, requireSite(site, "group.leader") else { return }
    if spec.system == .multiRaft, spec.world.isReal {
      reading.refuse(
        "group.leader",
        "found it with system: multi-raft and real processes, whose groups are led from the sites in turn")
    } else if !spec.group.voters.contains(where: { $0.site == site && $0.count > 0 }), !reading.blames("group.voters") {
      reading.refuse("group.leader", "found \(site), expected a site that has a voter")
    }
  }
}
