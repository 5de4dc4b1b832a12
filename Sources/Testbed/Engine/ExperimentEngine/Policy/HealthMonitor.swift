import Raft
import RaftExperiment
import RaftPolicies

/// Member health, from periodic probes of the leaders. A class, since real nodes reply asynchronously.
final class HealthMonitor {
  /// The time between two probes, and so the resolution of ``MemberHealth/lastContact``.
  static let interval = TimeSpan.milliseconds(250)
  /// A leader that takes longer to reply counts as absent.
  private static let replyTimeout = TimeSpan.seconds(1)

  private var nextProbe = Instant.zero
  /// The last leader that the policy was told of.
  private var leaders: [GroupID: NodeID] = [:]
  private var probes: [GroupID: LeaderProbe] = [:]
  private(set) var stateBytes: [GroupID: Int] = [:]
  /// When each probe in flight was sent.
  private var inFlight: [GroupID: Instant] = [:]
  private var groups: [GroupID: GroupHealth] = [:]

  /// Probes all groups if that is due, and reports new leaders and voters that have fallen silent.
  func probeIfDue(_ run: RunContext, report: (PolicyEvent.Kind, NodeID) -> Void) {
    guard run.now >= nextProbe else { return }
    nextProbe = run.now + Self.interval
    let timeout = run.spec.group.raft.electionTimeout.upperBound
    for (group, configuration) in run.world.groups {
      let leader = run.leader(of: group)
      if let leader, leaders.updateValue(leader, forKey: group) != leader { report(.leaderChange, leader) }
      probeLeader(of: group, in: run.world)
      // With real nodes, the last reply may be that of the previous leader.
      let view = probes[group].flatMap { $0.view.leader == leader ? $0.view : nil }
      for node in groups[group, default: GroupHealth()].update(view, timeout: timeout, at: run.now) {
        if configuration.isVoter(node) { report(.voterUnhealthy, node) }
      }
    }
  }

  private func probeLeader(of group: GroupID, in world: any WorldBackend) {
    if let sent = inFlight[group] {
      if world.now - sent > Self.replyTimeout { probes[group] = nil }
      return
    }
    inFlight[group] = world.now
    world.probeLeader(of: group) { [self] probe in
      (inFlight[group], probes[group]) = (nil, probe)
      if let probe { stateBytes[group] = probe.stateBytes }
    }
  }

  /// For a node that has just started or won an election.
  func markHealthy(_ node: NodeID) {
    for group in groups.keys { groups[group]?.markHealthy(node) }
  }

  func health(of node: NodeID, in group: GroupID, at now: Instant) -> MemberHealth {
    groups[group, default: GroupHealth()].health(of: node, at: now)
  }
}
