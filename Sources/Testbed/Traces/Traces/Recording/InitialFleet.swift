import Raft

/// What became of the secretaries and observers that a run requests when it begins.
struct InitialFleet {
  /// Nodes of one kind can stand in for each other.
  private struct Kind: Hashable {
    let role: NodeRole
    let group: String
    let site: String

    init(_ row: InstanceRow) { (role, group, site) = (row.role, row.group, row.site) }
  }

  /// Its number of nodes, without those that a policy cancelled before they were ready.
  let size: Int
  let lastReady: Instant?
  /// What ended each of its instances that never became ready.
  let failures: [InstanceEnd]
  /// When later nodes first made up for the failures, so that every kind had its initial number at once. Nil if they
  /// never did, or if nothing failed.
  let replaced: Instant?

  init(_ instances: [InstanceRow]) {
    let fleet = instances.filter { $0.role == .secretary || $0.role == .observer }
    let initial = fleet.filter { $0.requested == .zero && ($0.ready != nil || $0.endedBy != .user) }
    size = initial.count
    lastReady = initial.compactMap(\.ready).max()
    failures = initial.filter { $0.ready == nil }.map(\.endedBy)
    replaced = failures.isEmpty ? nil : Self.firstTime(that: fleet, covers: initial)
  }

  private static func firstTime(that fleet: [InstanceRow], covers wanted: [InstanceRow]) -> Instant? {
    let (hired, wanted) = (Dictionary(grouping: fleet, by: Kind.init), Dictionary(grouping: wanted, by: Kind.init))
    return fleet.compactMap(\.ready).sorted().first { time in
      wanted.allSatisfy { kind, rows in hired[kind, default: []].count { $0.serves(at: time) } >= rows.count }
    }
  }
}
