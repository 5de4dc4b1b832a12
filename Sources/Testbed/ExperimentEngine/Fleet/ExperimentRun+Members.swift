import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// The parts of an instance's life cycle that are particular to voters and learners.
extension ExperimentRun {
  /// The members whose instances exist or that are still in a configuration, by node ID.
  var members: [NodeID] {
    let running = fleet.present.lazy.map { self.fleet.fleetInstances[$0] }.filter(\.isMember).compactMap(\.node)
    return (Array(running) + lostMembers).sorted()
  }

  /// Puts the members that exist at the start on running instances.
  func provisionInitialMembers() throws {
    let initial = groups.flatMap { group in group.configuration.members.map { (node: $0, group: group) } }
    for (node, (group, configuration)) in initial.sorted(by: { $0.node < $1.node }) {
      let placement = Placement(site: site(of: node), instance: plan.memberType, market: plan.spec.group.market)
      let place = try fleet.request(
        configuration.isLearner(node) ? .learner : .voter, at: placement, in: group, by: "spec", "the spec's group")
      if let refusal = fleet.markets.provision(fleet.fleetInstances[place].instance) {
        throw RunRefusal(
          "group.market: found no spot capacity for \(name([node])) at the start (\(refusal.rawValue)), expected a "
            + "pool that has capacity at 0s, or on-demand")
      }
      assign(node, to: place)
      (fleet.fleetInstances[place].hasJoined, fleet.fleetInstances[place].isInitial) = (true, true)
    }
    for node in plan.initialNodes { namedMembers[node.name] = node.id }
  }

  /// Requests an instance for a new member; returns what is seen when the member has its role.
  func requestMember(
    _ role: NodeRole, at placement: Placement, in group: GroupID, called name: String? = nil,
    replacing voter: NodeID? = nil, by decidedBy: String, _ reason: String
  ) throws(MarketError) -> ActionLog.Effect {
    let place = try fleet.request(role, at: placement, in: group, by: decidedBy, reason)
    (fleet.fleetInstances[place].name, fleet.fleetInstances[place].replaces) = (name, voter)
    return .hasJoined(fleet.fleetInstances[place].instance)
  }

  /// A new member's instance has booted: it joins as a learner, and a voter is promoted when it has caught up.
  func startMember(on place: Int) {
    let wanted = fleet.fleetInstances[place]
    if let voter = wanted.replaces, !groups.contains(where: { $0.configuration.isVoter(voter) }) {
      return withdraw(place, because: "the voter to replace has left")
    }
    let request = NodeRequest(
      role: .learner, site: wanted.site, type: fleet.market(of: wanted).type, group: wanted.group, name: wanted.name)
    guard let node = try? world.launch(request) else { return withdraw(place, because: "its node did not start") }
    assign(node, to: place)
    namedMembers[name([node])] = node
    let addition: MembershipGoal = wanted.role == .voter ? .addVoter(node) : .addLearner(node)
    let goal = wanted.replaces.map { .replace($0, with: node) } ?? addition
    changeMembership(of: wanted.group, goal, effect: .hasJoined(wanted.instance))
  }

  /// Requests the instances of a new group, which starts when all of them have booted.
  func requestGroup(on type: InstanceTypeName, by decidedBy: String, _ reason: String) throws(MarketError)
    -> ActionLog.Effect
  {
    let group = GroupID(UInt16(homes.sites.count))
    for planned in plan.initialNodes {
      let placement = Placement(site: planned.site, instance: type, market: .onDemand)
      bootingGroup.append(try fleet.request(.voter, at: placement, in: group, by: decidedBy, reason))
    }
    isRegrouping = true
    return .hasKeys(group)
  }

  func startGroupIfBooted() {
    let instances = bootingGroup.map { fleet.fleetInstances[$0] }
    guard instances.allSatisfy({ fleet.hasBooted($0) }), let first = instances.first else { return }
    defer { bootingGroup = [] }
    let home = plan.homes[first.group.place % plan.homes.count]
    do {
      _ = try world.addGroup(on: fleet.market(of: first).type, ledFrom: home, by: first.decidedBy, reason: first.reason)
    } catch {
      for place in bootingGroup { withdraw(place, because: error.description) }
      isRegrouping = false
      return failed(.hasKeys(first.group), error.description)
    }
    homes.sites.append(home)
    for (place, node) in zip(bootingGroup, groups.last!.configuration.voters) {
      assign(node, to: place)
      fleet.fleetInstances[place].hasJoined = true
    }
  }

  /// A leader whose instance is about to be revoked transfers leadership to a voter that stays, at its site if possible.
  func evacuateLeader(of group: GroupID) {
    func isStaying(_ node: NodeID) -> Bool {
      fleet.place(of: node).map { fleet.fleetInstances[$0].revokedAt == nil } ?? false
    }
    guard let leader = leader(of: group), !isStaying(leader),
      let voters = groups.first(where: { $0.id == group })?.configuration.voters
    else { return }
    let heirs = voters.filter { isStaying($0) && status(of: $0) == .running }
    guard let heir = heirs.first(where: { site(of: $0) == site(of: leader) }) ?? heirs.first else { return }
    world.send(.transferLeadership(to: heir, effect: .leads(heir)), to: leader)
  }

  /// A member's instance was revoked, and its disk with it. A voter stays in the configuration until it is removed.
  func memberLost(_ node: NodeID, _ instance: FleetManager.FleetInstance) {
    guard let configuration = groups.first(where: { $0.id == instance.group })?.configuration,
      configuration.members.contains(node)
    else { return }
    lostMembers.append(node)
    if configuration.isLearner(node) { remove(node, from: instance.group) }
  }

  /// Ends the instance of a member that has left its group.
  func giveBack(_ node: NodeID) {
    guard let place = fleet.place(of: node) else { return }
    world.perform(.terminate, on: node)
    _ = try? fleet.markets.dismiss(fleet.fleetInstances[place].instance)
    fleet.end(place, of: node)
  }
}
