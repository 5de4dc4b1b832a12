import Raft

/// The servers whose redirects or late replies have reported a queue.
///
/// A concurrency limit learns from results. There are none without a leader, or behind a queue that is longer than the deadline, and
/// new operations and retries would keep that queue full.
struct CongestedServers: Sendable {
  private let target: TimeSpan?
  /// When each queue will have drained at the earliest.
  private var drained: [NodeID: Instant] = [:]

  /// Without a target, no server is ever congested.
  init(target: TimeSpan?) { self.target = target }

  mutating func record(_ queueing: TimeSpan, at server: NodeID, now: Instant) {
    if let target, queueing > target { drained[server] = now + queueing }
  }

  func contains(_ server: NodeID, at now: Instant) -> Bool { drained[server].map { now < $0 } ?? false }

  mutating func forget(_ server: NodeID) { drained[server] = nil }
}
