import Raft

/// The work of a CPU or a NIC in a weighted run: a token bucket.
///
/// A bundle delivers at one instant the work that would have been spread over the gap to the next bundle. So work
/// delays nothing until the backlog exceeds the burst. Capacity and busy time are exact, and a queue is underestimated
/// by at most the burst.
struct FluidWork: Sendable {
  /// The current or last busy period.
  private var start = Instant.distantPast
  private(set) var end = Instant.distantPast
  private var total = TimeSpan.zero

  /// When further work would be done.
  func end(adding span: TimeSpan, at time: Instant) -> Instant { max(time, end) + span }

  mutating func add(_ span: TimeSpan, at time: Instant) {
    if time > end { start = time }
    end = end(adding: span, at: time)
    total = total + span
  }

  func busy(by now: Instant) -> TimeSpan { total - max(.zero, end - max(start, now)) }
}
