import Raft

/// Since when servers have sent no reply at all, not even a late one.
///
/// With a deadline below the timeout, no attempt lasts long enough to time out. One that misses its deadline does not show that its
/// server is gone, so these attempts are timed together.
struct ServerSilences: Sendable {
  private var starts: [NodeID: Instant] = [:]

  /// Records that an attempt has ended without a reply, and returns for how long the server has been silent since the first such.
  mutating func recordMiss(at server: NodeID, now: Instant) -> TimeSpan {
    let start = starts[server] ?? now
    starts[server] = start
    return now - start
  }

  @inline(__always)
  mutating func end(of server: NodeID) { if !starts.isEmpty { starts[server] = nil } }
}
