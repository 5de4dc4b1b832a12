import Raft
import RaftBase

/// Limits that no policy may exceed.
package struct Limits: Hashable, Sendable {
  /// The maximum number of instances per site.
  package var instancesPerSite: Int
  /// The maximum number of instances in total.
  package var instances: Int
  /// The target number of voters per group; removals below it are not allowed.
  package var votersPerGroup: Int
  /// The maximum number of voters per group.
  package var mostVotersPerGroup: Int
  /// The sites of a new group's voters, one entry per voter.
  package var newGroupSites: [SiteID]
  /// Those of them that are witnesses.
  package var witnessSites: [SiteID] = []
  /// The instance type that the spec gives a new member of each site.
  package var memberTypes: [SiteID: InstanceTypeName] = [:]
  /// The maximum number of groups.
  package var groups: Int
  /// The roles the system's fleet may have.
  package var fleetRoles: Set<FleetRole>

  package init(
    instancesPerSite: Int, instances: Int, votersPerGroup: Int, mostVotersPerGroup: Int, newGroupSites: [SiteID],
    groups: Int, fleetRoles: Set<FleetRole>
  ) {
    self.instancesPerSite = instancesPerSite
    self.instances = instances
    self.votersPerGroup = votersPerGroup
    self.mostVotersPerGroup = mostVotersPerGroup
    self.newGroupSites = newGroupSites
    self.groups = groups
    self.fleetRoles = fleetRoles
  }
}

/// Spending limits.
package struct Budget: Hashable, Sendable {
  /// The maximum cost of one epoch; nil means no cap.
  package var perEpoch: Money?
  /// What is left for the rest of the run; nil means no cap.
  package var remaining: Money?
  /// The number of remaining epochs, including the next one.
  package var epochsLeft: Int

  package init(perEpoch: Money? = nil, remaining: Money? = nil, epochsLeft: Int) {
    self.perEpoch = perEpoch
    self.remaining = remaining
    self.epochsLeft = epochsLeft
  }

  /// The maximum cost of the next epoch: the lower of `perEpoch` and `remaining`; nil means no cap.
  package var nextEpoch: Money? {
    guard let perEpoch, let remaining else { return perEpoch ?? remaining }
    return min(perEpoch, remaining)
  }
}

/// The latency SLO: the highest latencies that count towards goodput.
package struct ServiceLevel: Hashable, Sendable {
  /// For reads.
  package var read: TimeSpan
  /// For writes.
  package var write: TimeSpan

  package init(read: TimeSpan, write: TimeSpan) {
    self.read = read
    self.write = write
  }
}
