import Raft
import RaftBase
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Cuts an interval out of a long run, so that real processes can run it.
package enum RunExcerpt {
  /// The interval's spec. It starts with the nodes and the leader that a simulation, in `scratch`, has by then.
  package static func spec(
    of interval: Range<TimeSpan>, in whole: ExperimentSpec, scratch: String, progress: (RunProgress) -> Void = { _ in }
  ) throws -> ExperimentSpec {
    guard interval.upperBound <= whole.duration else {
      throw RunError("found an end after the run's, expected at most \(DurationText.format(whole.duration))")
    }
    var excerpt = whole.excerpt(interval)
    let origin = interval.lowerBound - whole.excerptLeadIn
    guard origin > .zero else { return excerpt }
    var past = whole.truncated(to: origin - .nanoseconds(1))
    (past.world, past.adapter, past.record.history, past.record.latencyRatio) = (.simulated, nil, false, 0)
    let simulation = try ExperimentRun(past, directory: scratch)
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
    func counts(_ role: NodeRole, areWitnesses: Bool = false) -> [SiteCount] {
      whole.sites.map { site in
        let nodes = fleet.live.filter {
          $0.intendedRole == role && $0.group == .first && run.name(of: $0.site) == site
            && $0.overrides.isWitness == areWitnesses
        }
        // A node that is about to leave counts only in place of a successor that has yet to join.
        return SiteCount(site: site, count: min(nodes.count { $0.lifeCycle.hasJoined }, nodes.count { !$0.isLeaving }))
      }.filter { $0.count > 0 }
    }
    excerpt.group.count = run.world.groups.count
    guard whole.system != .multiRaft else { return excerpt }
    (excerpt.group.voters, excerpt.group.learners) = (counts(.voter), counts(.learner))
    excerpt.group.witnesses = counts(.voter, areWitnesses: true)
    (excerpt.fleet.secretaries, excerpt.fleet.observers) = (counts(.secretary), counts(.observer))
    excerpt.group.leader = run.leader(of: .first).flatMap { run.configuration(of: .first).isWitness($0) ? nil : $0 }.map
    { run.name(of: run.site(of: $0)) }
    if let sites = run.world.leaseSites { excerpt.group.readLeaseSites = sites.sorted().map { run.name(of: $0) } }
    return excerpt
  }
}

extension FleetInstance {
  fileprivate var isLeaving: Bool { lifeCycle.terminatesAt != nil || lifeCycle.leavesAt != nil }
}
