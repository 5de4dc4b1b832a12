/// A leader's state for a member that may fetch its snapshot from a delegate: a follower that sends it in place of the leader.
struct SnapshotDelegation: Sendable {
  /// Nil once the member accepts the leader's chunks.
  let source: NodeID?
  /// Whether the leader has taken the delegation back.
  let isRecalled: Bool
  /// The snapshot that the member is fetching, and how many bytes have arrived. A fetch can be inherited from the last leader.
  private(set) var fetched: (last: LogIndex, received: Int)?
  /// Whether the member has waited for a busy delegate, which may be the last leader's too.
  private var hasWaited = false
  private var lastProgress: Instant

  init(to source: NodeID? = nil, isRecalled: Bool = false, at now: Instant) {
    (self.source, self.isRecalled, lastProgress) = (source, isRecalled, now)
  }

  var isActive: Bool { source != nil || fetched != nil || hasWaited }

  func hasStalled(for timeout: TimeSpan, at now: Instant) -> Bool { now - lastProgress > timeout }

  /// Records a member's report.
  mutating func record(fetchOf last: LogIndex, received: Int, at now: Instant) {
    guard !isRecalled else { return }
    if fetched?.received != received { lastProgress = now }
    fetched = (last, received)
  }

  mutating func recordBusyDelegate(at now: Instant) {
    guard !isRecalled else { return }
    hasWaited = true
    fetched = nil
    lastProgress = now
  }

  mutating func restartTimer(at now: Instant) { lastProgress = now }
}
