import RaftKeyValue

/// A connection's limits, and what it reports about its node.
package struct ConnectionSettings: Hashable, Sendable {
  /// The bounds of a request.
  package var limits = RequestLimits()
  /// The most requests that may wait for an answer; the connection takes no further bytes meanwhile.
  package var maximumOutstanding = 1_024
  /// The size of pending requests in bytes at which the connection stops reading.
  package var maximumPendingBytes = 16 << 20
  /// The size of unwritten replies in bytes at which the connection stops producing more.
  package var maximumOutputBytes = 1 << 20
  /// How fresh reads are at first.
  package var consistency = ReadConsistency.linearizable
  /// The documented defaults.
  package init() {}

  /// What `CONFIG GET` shows: what clients are known to ask for.
  static let shown = [
    (name: "appendonly", value: "yes"), (name: "databases", value: "1"), (name: "maxmemory", value: "0"),
    (name: "maxmemory-policy", value: "noeviction"), (name: "proto-max-bulk-len", value: "16777216"),
    (name: "save", value: ""), (name: "timeout", value: "0"),
  ]
}
