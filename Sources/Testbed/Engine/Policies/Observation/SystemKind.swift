/// The four systems that are compared.
package enum SystemKind: String, Hashable, Sendable, CaseIterable {
  /// One group, no fleet.
  case raft
  /// Shards over groups, each with a voter at every site.
  case multiRaft = "multi-raft"
  /// One group with secretaries and observers.
  case geoRaft = "geo-raft"
  /// As `geo-raft`, with a budget for every epoch.
  case bwRaft = "bw-raft"
}
