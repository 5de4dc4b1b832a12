import Raft
import RaftPolicies

/// What periodic probes of leaders have shown. A class, since real nodes reply later.
final class HealthMonitor {
  /// The time between two probes, and so the resolution of ``MemberHealth/lastContact``.
  static let interval = TimeSpan.milliseconds(250)
  /// A leader that takes longer to reply counts as absent.
  private static let replyTimeout = TimeSpan.seconds(1)

  var nextProbe = Instant.zero
  /// The last leader that the policy was told of.
  var leaders: [GroupID: NodeID] = [:]
  private var probes: [GroupID: LeaderProbe] = [:]
  private(set) var stateBytes: [GroupID: Int] = [:]
  /// When each probe in flight was sent.
  private var inFlight: [GroupID: Instant] = [:]
  private var silentSince: [NodeID: Instant] = [:]
  private var unhealthy: Set<NodeID> = []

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
  func newlyUnhealthy(among members: [NodeID], of group: GroupID, timeout: TimeSpan, at now: Instant) -> [NodeID] {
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

  func health(of node: NodeID, in group: GroupID, at now: Instant) -> MemberHealth {
    let lag = probes[group].flatMap { probe in member(node, of: group).map { max(0, probe.view.lastIndex - $0.match) } }
    return MemberHealth(isHealthy: !unhealthy.contains(node), lag: lag, lastContact: now - (silentSince[node] ?? now))
  }

  private func member(_ node: NodeID, of group: GroupID) -> GroupView.Member? {
    probes[group]?.view.members.first { $0.node == node }
  }
}
