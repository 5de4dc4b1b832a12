import Raft
import RaftBase

/// The locations of a group's members and fleet, on which the fleet's size depends.
struct GroupLayout {
  /// How many followers and learners of the group stay at each site; the leader ships the log to them.
  var followers: [SiteID: Int] = [:]
  /// The secretaries and observers that stay, including those that are starting, ordered by ID.
  var fleet: [NodeObservation]

  init(_ group: GroupObservation, in observation: Observation) {
    fleet = observation.nodes.filter { $0.group == group.id && $0.fleetRole != nil && !$0.isLeaving }
    for node in observation.nodes where node.group == group.id && !node.isLeaving && node.fleetRole == nil {
      if node.id != group.leader { followers[node.site, default: 0] += 1 }
    }
  }

  /// How many copies of the log leave the leader: one for every follower without a secretary, one for every secretary
  /// (paper 1.2: `F_rest + S`).
  func copies(secretaries: (SiteID) -> Int) -> Int {
    // An integer sum does not depend on the dictionary's order.
    followers.reduce(0) { sum, entry in
      let here = secretaries(entry.key)
      return sum + (here > 0 ? min(here, entry.value) : entry.value)
    }
  }

  /// The copies with the secretaries that run now.
  var copiesToMembers: Int { copies { fleet(.secretary, at: $0).count { $0.state == .running } } }

  /// The staying secretaries or observers of a site.
  func fleet(_ role: FleetRole, at site: SiteID) -> [NodeObservation] {
    fleet.filter { $0.fleetRole == role && $0.site == site }
  }
}
