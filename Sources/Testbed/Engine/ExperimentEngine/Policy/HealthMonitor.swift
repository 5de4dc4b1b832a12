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
  private var silentSince: [NodeID: Instant] = [:]
  private var unhealthy: Set<NodeID> = []

  /// Probes all groups if that is due, and reports new leaders and voters that have fallen silent.
  func probeIfDue(_ run: RunContext, report: (PolicyEvent.Kind, NodeID) -> Void) {
    guard run.now >= nextProbe else { return }
    nextProbe = run.now + Self.interval
    let timeout = run.spec.group.raft.electionTimeout.upperBound
    for (group, configuration) in run.world.groups {
      if let leader = run.leader(of: group), leaders.updateValue(leader, forKey: group) != leader {
        report(.leaderChange, leader)
      }
      probeLeader(of: group, in: run.world)
      for node in newlyUnhealthy(among: configuration.members, of: group, timeout: timeout, at: run.now) {
        if configuration.isVoter(node) { report(.voterUnhealthy, node) }
      }
    }
  }

  func probeLeader(of group: GroupID, in world: any WorldBackend) {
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

  /// Updates the health of a group's members; returns those that have now been silent for `timeout`.
  private func newlyUnhealthy(among members: [NodeID], of group: GroupID, timeout: TimeSpan, at now: Instant)
    -> [NodeID]
  {
    members.filter { node in
      guard member(node, of: group)?.isActive != true else {
        silentSince[node] = nil
        unhealthy.remove(node)
        return false
      }
      let since = silentSince[node] ?? now
      silentSince[node] = since
      return now - since >= timeout && unhealthy.insert(node).inserted
    }
  }

  /// Resets a node's health when its ID is reused.
  func forget(_ node: NodeID) {
    silentSince[node] = nil
    unhealthy.remove(node)
  }

  func health(of node: NodeID, in group: GroupID, at now: Instant) -> MemberHealth {
    let lag = probes[group].flatMap { probe in
      member(node, of: group).map { max(0, probe.view.lastIndex - $0.match) }
    }
    return MemberHealth(isHealthy: !unhealthy.contains(node), lag: lag, lastContact: now - (silentSince[node] ?? now))
  }

  private func member(_ node: NodeID, of group: GroupID) -> GroupView.Member? {
    probes[group]?.view.members.first { $0.node == node }
  }
}
