/// How long a voter with a higher priority must be fit before it takes over.
///
/// A leader that fails costs an election, so the wait quadruples with each failure after a voter's first. Every member keeps this
/// record, because any of them may be the next leader.
struct TakeoverBackoff: Sendable {
  private static var mostSteps: Int { 4 }

  /// The leader that this node follows, or last followed.
  private var tenure: (leader: NodeID, since: Instant, lastHeard: Instant)?
  /// The leader that transferred leadership to this node, until it has reported its health.
  private var predecessor: NodeID?
  /// The target of a transfer that is campaigning.
  private var candidate: NodeID?
  private var failures: [NodeID: Int] = [:]

  func delay(of node: NodeID, failedAttempts: Int, _ timeouts: Timeouts) -> TimeSpan {
    Self.delay(steps: max(0, (failures[node] ?? 0) - 1) + failedAttempts, timeouts)
  }

  private static func delay(steps: Int, _ timeouts: Timeouts) -> TimeSpan {
    timeouts.takeover * Int64(1 << (2 * min(steps, mostSteps)))
  }

  @inline(__always)
  mutating func recordHeartbeat(from leader: NodeID, _ state: ReplicationState) {
    if tenure?.leader != leader { beginTenure(of: leader, state) }
    tenure?.lastHeard = state.now
  }

  /// A leader that transferred leadership because it was stalled or slow has failed too.
  @inline(__always)
  mutating func record(_ response: HeartbeatResponse, from member: NodeID) {
    guard predecessor == member else { return }
    predecessor = nil
    if response.storage != .sound || response.isStorageSlow || response.isEjected { failures[member, default: 0] += 1 }
  }

  mutating func recordTransfer(to target: NodeID) {
    // The next heartbeat begins a tenure, even if it is the same leader's.
    tenure = nil
    candidate = target
  }

  /// A leader that was replaced after a silence has failed, and so has the target of a transfer that lost its election.
  @inline(never)
  mutating func beginTenure(of leader: NodeID, _ state: ReplicationState) {
    let timeouts = state.settings.timeouts
    predecessor = nil
    if let loser = candidate.take(), loser != leader { failures[loser] = (failures[loser] ?? 1) + 1 }
    if let (old, since, lastHeard) = tenure {
      if lastHeard - since >= Self.delay(steps: Self.mostSteps, timeouts) { failures[old] = nil }
      if state.now - lastHeard >= timeouts.failedLeader {
        failures[old, default: 0] += 1
      } else if leader == state.id {
        predecessor = old
      }
      failures = failures.filter { state.isMember($0.key) }
    }
    tenure = leader == state.id ? nil : (leader, state.now, state.now)
  }

  /// Ages the current leader's tenure by a span that a simulation skips.
  mutating func skip(_ span: TimeSpan) {
    if let since = tenure?.since { tenure?.since = since - span }
  }
}
