import Raft
import RaftBase

/// The four systems that are compared.
package enum SystemKind: String, Hashable, Sendable, CaseIterable {
  /// One group, no fleet.
  case raft
  /// Shards over groups, each with a voter at every site.
  case multiRaft = "multi-raft"
  /// One group with secretaries and observers.
  case geoRaft = "geo-raft"
  /// As `geo-raft`, with a budget for every epoch.
  case bwRaft = "bw-raft"
}

/// What no policy may exceed.
package struct Limits: Hashable, Sendable {
  /// The most instances at one site.
  package var instancesPerSite: Int
  /// The most instances in all.
  package var instances: Int
  /// The voters a group is wished to have: removal stops there.
  package var votersPerGroup: Int
  /// The most voters a group may have.
  package var mostVotersPerGroup: Int
  /// The sites of the voters of a group that is added, an entry for each voter.
  package var newGroupSites: [SiteID]
  /// The most groups.
  package var groups: Int
  /// The roles the system's fleet may have.
  package var fleetRoles: Set<FleetRole>

  /// Makes limits.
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

/// What may be spent.
package struct Budget: Hashable, Sendable {
  /// The most that one epoch may cost; nil means no cap.
  package var perEpoch: Money?
  /// What is left for the rest of the run; nil means no cap.
  package var remaining: Money?
  /// How many epochs the run still has, with the next one.
  package var epochsLeft: Int

  /// Creates a budget.
  package init(perEpoch: Money? = nil, remaining: Money? = nil, epochsLeft: Int) {
    self.perEpoch = perEpoch
    self.remaining = remaining
    self.epochsLeft = epochsLeft
  }

  /// The most that the next epoch may cost: the lower of the cap of an epoch and what is left; nil means no cap.
  package var nextEpoch: Money? {
    guard let perEpoch, let remaining else { return perEpoch ?? remaining }
    return min(perEpoch, remaining)
  }
}

/// The longest latencies that count as good.
package struct ServiceLevel: Hashable, Sendable {
  /// For reads.
  package var read: TimeSpan
  /// For writes.
  package var write: TimeSpan

  /// Creates a service level.
  package init(read: TimeSpan, write: TimeSpan) {
    self.read = read
    self.write = write
  }
}
