import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftWorkload

/// Groups that come and go while clients and faults go on.
extension FuzzRun {
  /// The most groups at once.
  private static let mostGroups = 4

  /// Adds a group with its share of the keys; what it was in words, or nil when it cannot be now.
  mutating func addGroup(_ random: inout RandomSource) -> String? {
    guard simulation.groupIDs.count < FuzzRun.mostGroups, !simulation.isRegrouping else { return nil }
    let sites = UInt64(plan.setup.links.siteCount)
    let nodes = (0...2 * random.next(below: 2)).map { _ in
      SimulationSetup.Node(site: SiteID(UInt16(random.next(below: sites))), machine: plan.setup.nodes[0].machine)
    }
    guard let group = (try? simulation.scaleOut(nodes, ledFrom: nodes[0].site)) ?? nil else { return nil }
    trackNewMachines()
    return "\(group) is added with \(nodes.count) voters"
  }

  /// Removes a group and moves its keys to the others; what it was in words, or nil when it cannot be now.
  mutating func removeGroup(_ random: inout RandomSource) -> String? {
    let groups = simulation.groupIDs.dropFirst()
    guard !groups.isEmpty else { return nil }
    let group = groups[groups.startIndex + Int(random.next(below: UInt64(groups.count)))]
    let site = SiteID(UInt16(random.next(below: UInt64(plan.setup.links.siteCount))))
    guard (try? simulation.scaleIn(group, from: site)) == true else { return nil }
    return "\(group) is to be removed"
  }

  /// A group has its keys, or is gone.
  mutating func observeGroupChange(_ change: GroupChange) {
    switch change.change {
    case .added: coverage.count(.groupsAdded)
    case .removed: coverage.count(.groupsRemoved)
    }
    coverage.count(.keysMoved, change.progress.keys)
    timeline?.log("keys are where \(change.router.groups) have them", simulation)
  }
}
