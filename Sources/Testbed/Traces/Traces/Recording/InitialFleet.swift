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

  /// Its number of instances, without those that a policy released before they served.
  let size: Int
  let lastReady: Instant?
  /// Its instances that never served.
  let failures: [InstanceRow]
  /// The first measured time at which later nodes made up for the failures, so that every kind had its initial number.
  /// Nil if there is none, or if nothing failed.
  let replaced: Instant?

  init(_ instances: [InstanceRow], measuredFrom start: Instant) {
    let fleet = instances.filter { $0.role == .secretary || $0.role == .observer }
    let initial = fleet.filter { $0.requested == .zero && ($0.hasServed || $0.endedBy != .user) }
    size = initial.count
    lastReady = initial.filter(\.hasServed).compactMap(\.ready).max()
    failures = initial.filter { !$0.hasServed }
    replaced = failures.isEmpty ? nil : Self.firstTime(from: start, that: fleet, covers: initial)
  }

  private static func firstTime(from start: Instant, that fleet: [InstanceRow], covers wanted: [InstanceRow])
    -> Instant?
  {
    let (hired, wanted) = (Dictionary(grouping: fleet, by: Kind.init), Dictionary(grouping: wanted, by: Kind.init))
    return fleet.compactMap(\.ready).map { max($0, start) }.sorted().first { time in
      wanted.allSatisfy { kind, rows in hired[kind, default: []].count { $0.serves(at: time) } >= rows.count }
    }
  }
}
