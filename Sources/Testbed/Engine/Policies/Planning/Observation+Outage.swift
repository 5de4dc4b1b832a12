import Raft
import RaftBase

/// Operations count as offered only once they end, so an outage that is in progress looks like a drop in load.
extension Observation {
  /// Whether a group has no running leader that hears from a quorum.
  var hasOutage: Bool {
    groups.contains { group in
      let followers = group.voters.count { $0 != group.leader && node($0)?.isResponsive == true }
      return leader(of: group)?.state != .running || followers + 1 < group.quorumSize(.commit)
    }
  }

  /// Whether a group has an outage, or the site's members are cut off from their leader.
  func hasOutage(at site: SiteID) -> Bool {
    let members = nodes.filter { $0.site == site && $0.isServing && $0.health != nil }
    return hasOutage || !members.isEmpty && !members.contains(where: \.isResponsive)
  }
}

extension NodeObservation {
  /// A leader that is paused reports no lag, and no silence either.
  fileprivate var isResponsive: Bool {
    state == .running && health.map { $0.lag != nil && $0.lastContact == .zero } ?? true
  }
}
