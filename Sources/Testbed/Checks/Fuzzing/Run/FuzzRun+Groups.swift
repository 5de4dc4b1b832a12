import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftWorkload

/// Adds and removes groups under client load and faults.
extension FuzzRun {
  /// The maximum number of concurrent groups.
  private static let mostGroups = 4

  /// Adds a group with its share of the keys; returns a description, or nil if that is currently impossible.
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

  /// Removes a group and moves its keys to the others; returns a description, or nil if that is currently impossible.
  mutating func removeGroup(_ random: inout RandomSource) -> String? {
    let groups = simulation.groupIDs.dropFirst()
    guard !groups.isEmpty else { return nil }
    let group = groups[groups.startIndex + Int(random.next(below: UInt64(groups.count)))]
    let site = SiteID(UInt16(random.next(below: UInt64(plan.setup.links.siteCount))))
    guard (try? simulation.scaleIn(group, from: site)) == true else { return nil }
    return "\(group) is to be removed"
  }

  /// Records that a new group has received its keys, or that a group was removed.
  mutating func observeGroupChange(_ change: GroupChange) {
    switch change.change {
    case .added: coverage.count(.groupsAdded)
    case .removed: coverage.count(.groupsRemoved)
    }
    coverage.count(.keysMoved, change.progress.keys)
    timeline?.log("keys are where \(change.router.groups) have them", simulation)
  }
}
