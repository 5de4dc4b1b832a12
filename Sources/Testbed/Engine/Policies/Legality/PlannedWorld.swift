import Raft
import RaftBase

/// The observed world with the allowed actions applied.
struct PlannedWorld {
  /// A voter of a configuration, with its pool while its instance exists.
  struct Voter {
    /// Nil for a voter that is only planned.
    var id: NodeID?
    /// Nil when its instance is gone.
    var placement: Placement?
    /// Whether it runs, or will once it is started.
    var isAlive: Bool
    /// Whether its instance is stopped, or about to be revoked.
    var isLeaving: Bool
    var isWitness = false
  }

  /// A group's voters and pending changes.
  struct Group {
    var id: GroupID
    var voters: [Voter]
    var leader: NodeID?
    var isChangePending: Bool
    /// How many successors are booting or catching up.
    var successors: Int
    var commitQuorum: CommitQuorum

    /// Whether these voters could commit a change.
    func hasLivingQuorum(_ voters: [Voter]) -> Bool {
      voters.count(where: \.isAlive) >= commitQuorum.size(.commit, of: voters.count)
    }

    /// Whether every commit quorum of these voters includes one with a state machine.
    func isSafe(_ voters: [Voter]) -> Bool {
      voters.count(where: \.isWitness) < commitQuorum.size(.commit, of: voters.count)
    }

    /// How many voters are lost, stopped or under notice.
    var doomed: Int { voters.count { $0.placement == nil || $0.isLeaving } }
  }

  let observation: Observation
  var groups: [Group]
  var fleet: [NodeObservation]
  /// The learners that may be removed.
  var learners: Set<NodeID>
  /// The voters whose replacement is in progress.
  var replaced: Set<NodeID>
  /// The members that stay stopped unless they are started.
  var stopped: Set<NodeID>
  /// Those of the members.
  var priorities: [NodeID: Int] = [:]
  /// The number of planned groups, which have no IDs yet.
  var newGroups = 0
  var isGroupChangePending: Bool
  var cost: Money
  var instancesBySite: [SiteID: Int] = [:]
  var instances = 0
  var leaseSites: Set<SiteID>?

  init(_ observation: Observation) {
    self.observation = observation
    groups = observation.groups.map { group in
      Group(
        id: group.id,
        voters: group.voters.filter { !group.removing.contains($0) }.map { id in
          let node = observation.node(id)
          return Voter(
            id: id, placement: node?.placement, isAlive: node?.state == .running,
            isLeaving: node.map { $0.isLeaving || $0.stoppedAt != nil } ?? false,
            isWitness: group.witnesses.contains(id))
        }, leader: group.leader, isChangePending: group.isChangePending,
        successors: group.joining.count { observation.node($0)?.isLeaving == false }, commitQuorum: group.commitQuorum)
    }
    fleet = observation.nodes.filter { $0.fleetRole != nil }
    learners = Set(observation.nodes.filter { $0.role == .learner }.map(\.id))
      .subtracting(observation.groups.flatMap { $0.joining + $0.removing })
    replaced = Set(observation.nodes.filter(\.isStaying).compactMap(\.replaces))
    stopped = Set(observation.nodes.filter(\.needsStart).map(\.id))
    for node in observation.nodes where node.fleetRole == nil { priorities[node.id] = node.overrides.effectivePriority }
    isGroupChangePending = observation.isGroupChangePending
    leaseSites = observation.leaseSites
    cost = observation.standingCost
    for node in observation.nodes where !node.isLeaving {
      instancesBySite[node.site, default: 0] += 1
      instances += 1
    }
  }

  func groupIndex(_ id: GroupID) -> Int? { groups.firstIndex { $0.id == id } }

  /// Why instances with these placements may not be requested, for voters or for the fleet; nil if they may.
  func refusalToBook(_ placements: [Placement], forVoters: Bool) -> SkipReason? {
    var total = cost
    var bySite = instancesBySite
    for placement in placements {
      guard let offer = observation.offer(for: placement) else { return .notOffered }
      if forVoters, !offer.takesVoters { return .notForVoters }
      total = total + offer.price.cost(of: observation.epochLength)
      bySite[placement.site, default: 0] += 1
      if bySite[placement.site, default: 0] > observation.limits.instancesPerSite { return .instanceLimit }
    }
    if instances + placements.count > observation.limits.instances { return .instanceLimit }
    if let cap = observation.budget.nextEpoch, total > cap { return .overBudget }
    return nil
  }

  mutating func book(_ placement: Placement) {
    guard let offer = observation.offer(for: placement) else { return }
    cost = cost + offer.price.cost(of: observation.epochLength)
    instancesBySite[placement.site, default: 0] += 1
    instances += 1
  }

  mutating func releaseInstance(_ id: NodeID) {
    guard let node = observation.node(id), !node.isLeaving else { return }
    cost = cost - node.price.cost(of: observation.epochLength)
    instancesBySite[node.site, default: 0] -= 1
    instances -= 1
  }

  /// One instance for every voter, on demand.
  func placementsOfNewGroup(_ instance: InstanceTypeName) -> [Placement] {
    observation.limits.newGroupSites.map { Placement(site: $0, instance: instance, market: .onDemand) }
  }
}
