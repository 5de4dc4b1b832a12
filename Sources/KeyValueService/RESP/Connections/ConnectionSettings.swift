import RaftKeyValue

/// A connection's limits, and what it reports about its node.
package struct ConnectionSettings: Hashable, Sendable {
  package var limits = RequestLimits()
  /// The maximum number of requests awaiting a reply; at this limit the connection stops reading.
  package var maximumOutstanding = 1_024
  /// The size of pending requests in bytes at which the connection stops reading.
  package var maximumPendingBytes = 16 << 20
  /// The size of unwritten replies in bytes at which the connection stops producing more.
  package var maximumOutputBytes = 1 << 20
  /// The connection's initial read consistency.
  package var consistency = ReadConsistency.linearizable
  /// The documented defaults.
  package init() {}

  /// The settings that `CONFIG GET` reports: those that clients are known to request.
  static let shown = [
    (name: "appendonly", value: "yes"), (name: "databases", value: "1"), (name: "maxmemory", value: "0"),
    (name: "maxmemory-policy", value: "noeviction"), (name: "proto-max-bulk-len", value: "16777216"),
    (name: "save", value: ""), (name: "timeout", value: "0"),
  ]
}
