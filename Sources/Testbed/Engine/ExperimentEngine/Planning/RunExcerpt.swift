import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Cuts an interval out of a long run, so that real processes can run it.
package enum RunExcerpt {
  /// The interval's spec. It starts with the nodes and the leader that a simulation has by then.
  package static func spec(
    of interval: Range<TimeSpan>, in whole: ExperimentSpec, progress: (RunProgress) -> Void,
    prepareSimulation: (ExperimentSpec) throws -> ExperimentRun
  ) throws -> ExperimentSpec {
    guard interval.upperBound <= whole.duration else {
      throw RunError("found an end after the run's, expected at most \(DurationText.format(whole.duration))")
    }
    var excerpt = whole.excerpt(interval)
    let origin = interval.lowerBound - whole.excerptLeadIn
    guard origin > .zero else { return excerpt }
    var past = whole.truncated(to: origin - .nanoseconds(1))
    (past.world, past.adapter, past.record.history, past.record.latencyRatio) = (.simulated, nil, false, 0)
    let simulation = try prepareSimulation(past)
    let (run, fleet) = (simulation.deployment.run, simulation.deployment.fleet)
    var hasFault = false
    _ = try simulation.run(progress: {
      hasFault = !run.faults.active.isEmpty || fleet.live.compactMap(\.node).contains { !run.status(of: $0).isUp }
      progress($0)
    })
    let voters = run.configuration(of: .first).voters.map { fleet.instance(of: $0) }
    guard !hasFault, voters.allSatisfy({ $0?.isLeaving == false }) else {
      throw RunError(
        "found a fault in force or a lost or leaving voter at \(DurationText.format(origin)), expected a start before it or after it"
      )
    }
    func instances(_ role: NodeRole, areWitnesses: Bool = false) -> [FleetInstance] {
      whole.sites.flatMap { site in
        let nodes = fleet.live.filter {
          $0.intendedRole == role && $0.group == .first && run.name(of: $0.site) == site
            && $0.overrides.isWitness == areWitnesses
        }
        // A node that is about to leave counts only in place of a successor that has yet to join.
        let count = min(nodes.count { $0.lifeCycle.hasJoined }, nodes.count { !$0.isLeaving })
        return nodes.filter(\.lifeCycle.hasJoined).sorted { !$0.isLeaving && $1.isLeaving }.prefix(count)
      }
    }
    excerpt.group.count = run.world.groups.count
    guard whole.system != .multiRaft else { return excerpt }
    excerpt.start(
      voters: instances(.voter), witnesses: instances(.voter, areWitnesses: true), learners: instances(.learner))
    excerpt.start(secretaries: instances(.secretary), observers: instances(.observer))
    excerpt.group.leader = run.leader(of: .first).flatMap { run.configuration(of: .first).isWitness($0) ? nil : $0 }.map
    { run.name(of: run.site(of: $0)) }
    if excerpt.isFirstLeaderOutranked { excerpt.group.leader = nil }
    if let sites = run.world.leaseSites { excerpt.group.readLeaseSites = sites.sorted().map { run.name(of: $0) } }
    return excerpt
  }
}

/// Makes a spec start with nodes like those on some instances, which are in the order of the sites.
extension ExperimentSpec {
  fileprivate mutating func start(voters: [FleetInstance], witnesses: [FleetInstance], learners: [FleetInstance]) {
    group.voters = counts(of: voters)
    group.witnesses = counts(of: witnesses)
    group.learners = counts(of: learners)
    // The nodes are numbered anew, so only the overrides of whole sites still apply.
    group.overrides = group.overrides.map { MemberOverride(nodes: $0.nodes.filter(sites.contains), values: $0.values) }
      .filter { !$0.nodes.isEmpty }
    for (node, instance) in zip(nodes, voters + witnesses + learners) {
      var values = instance.differences(from: node.placement)
      let priority = instance.overrides.effectivePriority
      if priority != node.overrides.effectivePriority { values.priority = priority }
      if values != MemberOverrides() { group.overrides.append(MemberOverride(nodes: [node.name], values: values)) }
    }
  }

  fileprivate mutating func start(secretaries: [FleetInstance], observers: [FleetInstance]) {
    fleet.secretaries = counts(of: secretaries)
    fleet.observers = counts(of: observers)
    fleet.overrides = []
    for (node, instance) in zip(initialFleet, secretaries + observers) {
      let values = instance.differences(from: node.placement)
      if values != MemberOverrides() { fleet.overrides.append(MemberOverride(nodes: [node.name], values: values)) }
    }
  }

  private func counts(of instances: [FleetInstance]) -> [SiteCount] {
    sites.enumerated().map { slot, site in SiteCount(site: site, count: instances.count { $0.site.slot == slot }) }
      .filter { $0.count > 0 }
  }
}

extension FleetInstance {
  fileprivate func differences(from planned: Placement) -> MemberOverrides {
    MemberOverrides(
      instance: pool.type == planned.instance ? nil : pool.type, market: purchase == planned.market ? nil : purchase)
  }

  fileprivate var isLeaving: Bool { lifeCycle.terminatesAt != nil || lifeCycle.leavesAt != nil }
}
