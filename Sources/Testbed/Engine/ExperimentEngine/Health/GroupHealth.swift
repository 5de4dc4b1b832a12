import Raft
import RaftPolicies

/// The health of one group's members, as its leaders report it.
///
/// Only a leader that hears from a quorum can blame a member for its silence. While there is none, the last verdicts stand.
struct GroupHealth {
  private var view: GroupView?
  /// Since when the current leader has heard from a quorum.
  private var judgingSince: Instant?
  /// Since when the leader has counted each member as inactive.
  private var silentSince: [NodeID: Instant] = [:]
  /// The last reply of each member that has missed a heartbeat since.
  private var lastReplies: [NodeID: Instant] = [:]
  private var unhealthy: Set<NodeID> = []

  /// Takes the leader's view, or nil without one. Returns the members that it has now missed for `timeout`.
  mutating func update(_ latest: GroupView?, timeout: TimeSpan, at now: Instant) -> [NodeID] {
    if latest?.term != view?.term {
      judgingSince = nil
      silentSince = silentSince.filter { unhealthy.contains($0.key) }
    }
    view = latest
    guard let view else { return [] }
    let hasQuorum = view.configuration.hasQuorum(.commit) { node in
      view.members.contains { $0.node == node && $0.isActive }
    }
    judgingSince = hasQuorum ? judgingSince ?? now : nil
    for member in view.members {
      if member.isActive { markHealthy(member.node) }
      // An earlier value stands: a new leader knows less, and a sampled run skips time that the leader does not see.
      guard lastReplies[member.node] == nil, let silence = member.silence, silence > .zero else { continue }
      lastReplies[member.node] = now - silence
    }
    return view.members.filter { !$0.isActive }.map(\.node).filter { node in
      let since = silentSince[node] ?? now
      silentSince[node] = since
      guard let judgingSince, now - max(since, judgingSince) >= timeout else { return false }
      return unhealthy.insert(node).inserted
    }
  }

  mutating func markHealthy(_ node: NodeID) {
    silentSince[node] = nil
    lastReplies[node] = nil
    unhealthy.remove(node)
  }

  /// `skipped` counts the entries after an index that no log has, because a sampled run has skipped their time.
  func health(of node: NodeID, at now: Instant, skipped: (LogIndex) -> Int = { _ in 0 }) -> MemberHealth {
    let member = view?.members.first { $0.node == node }
    var health = MemberHealth(
      isHealthy: !unhealthy.contains(node),
      lag: view.flatMap { view in member.map { max(0, view.lastIndex - $0.match) + skipped($0.match) } },
      lastContact: now - (lastReplies[node] ?? silentSince[node] ?? now))
    health.isFitToLead =
      silentSince[node] == nil && member?.hasSlowStorage != true && view?.reports[node]?.isFitToLead != false
    return health
  }
}
