import Raft

/// How long work waits that is ready, but did not fit into a server's turn.
struct ExecutionBacklog: Sendable {
  /// The last turn, if it left work over. The next one follows as soon as the CPU is free.
  private var lastTurn: Instant?

  /// Ends a turn that leaves work for this many more, and reports their time in its replies. Returns that time.
  @inline(__always)
  @discardableResult
  mutating func endTurn<State>(
    leaving turns: Double, _ replies: inout ContiguousArray<RoutedReply<State>>, at now: Instant
  ) -> TimeSpan {
    guard let last = exchange(&lastTurn, with: turns > 0 ? now : nil) else { return .zero }
    let delay = TimeSpan(nanoseconds: Int64(Double((now - last).nanoseconds) * turns))
    for index in replies.indices { replies[index].reply.queueing.raise(to: delay) }
    return delay
  }
}
