import Raft

/// Detects the outages of one site, group and kind of operation incrementally, as operations end.
///
/// An operation's wait runs from its intended start to its end, clipped to the gap between two successes. Waits that
/// are at most the threshold apart merge into one interval; an interval longer than the threshold is an outage.
///
/// An operation that waits through a gap may end long after others succeed again, but no later than the horizon after
/// its intended start. So a gap's outages are held back until no later operation can change them. Only gaps longer than
/// the threshold matter, so the number of gaps held is bounded by how many fit into the horizon.
struct OutageDetector: Sendable {
  /// An interval of waiting without success.
  struct Interval: Hashable, Sendable {
    var start: Instant
    var end: Instant

    var length: TimeSpan { end - start }
  }

  /// The time after a success in which no other one ended.
  struct Gap: Sendable {
    var start: Instant
    /// The waits in the gap, sorted and more than the threshold apart.
    var waits: [Interval] = []

    /// Adds an operation's wait, which must not end before any that was added earlier.
    mutating func add(from intended: Instant, to end: Instant, threshold: TimeSpan) {
      var wait = Interval(start: max(intended, start), end: end)
      guard wait.start < end else { return }
      while let last = waits.last, wait.start <= last.end + threshold {
        wait.start = min(wait.start, last.start)
        waits.removeLast()
      }
      waits.append(wait)
    }
  }

  /// A gap that a success ended.
  private struct ClosedGap: Sendable {
    var gap: Gap
    let end: Instant

    /// Whether the gap is final, given that all future operations have an intended start at `earliest` or later.
    func isCertain(since earliest: Instant) -> Bool {
      let last = gap.waits.last.flatMap { $0.end == end ? $0.start : nil } ?? end
      return last <= max(gap.start, earliest)
    }
  }

  private let threshold: TimeSpan
  private let horizon: TimeSpan
  /// The gap since the last success.
  private var open = Gap(start: .zero)
  /// Earlier gaps that are not final yet, in order.
  private var closed: [ClosedGap] = []
  /// Whether no operation ended without success since the last success, and nothing is held back.
  private var isQuiet = true

  init(threshold: TimeSpan, horizon: TimeSpan) {
    self.threshold = threshold
    self.horizon = horizon
  }

  /// The earliest start that a future outage can have.
  func earliestStart(now: Instant) -> Instant {
    min(now - horizon, closed.first?.gap.waits.first?.start ?? now, open.waits.first?.start ?? now)
  }

  /// Records a finished operation; calls `found` with each outage that has become final.
  @inline(__always)
  mutating func record(intended: Instant, ended: Instant, isSuccess: Bool, found: (Interval) -> Void) {
    if isSuccess, isQuiet, ended - open.start <= threshold {
      open.start = max(open.start, ended)
    } else {
      recordWait(from: intended, to: ended, isSuccess: isSuccess, found: found)
    }
  }

  @inline(never)
  private mutating func recordWait(
    from intended: Instant, to end: Instant, isSuccess: Bool, found: (Interval) -> Void
  ) {
    for index in closed.indices.reversed() {
      guard intended < closed[index].end else { break }
      closed[index].gap.add(from: intended, to: closed[index].end, threshold: threshold)
    }
    open.add(from: intended, to: end, threshold: threshold)
    if isSuccess {
      if end - open.start > threshold { closed.append(ClosedGap(gap: open, end: end)) }
      open.start = max(open.start, end)
      open.waits.removeAll(keepingCapacity: true)
    }
    advance(to: end, found: found)
  }

  /// Reports the outages that no operation can change which ends at `now` or later.
  mutating func advance(to now: Instant, found: (Interval) -> Void) {
    let earliest = now - horizon
    while let first = closed.first, first.isCertain(since: earliest) {
      report(first.gap, found)
      closed.removeFirst()
    }
    while let first = open.waits.first, first.end + threshold < earliest {
      report(first, found)
      open.waits.removeFirst()
      open.start = first.end
    }
    isQuiet = closed.isEmpty && open.waits.isEmpty
  }

  /// Reports what is left at the end of the run.
  mutating func finish(found: (Interval) -> Void) {
    for earlier in closed { report(earlier.gap, found) }
    report(open, found)
    closed.removeAll()
    open.waits.removeAll()
  }

  private func report(_ gap: Gap, _ found: (Interval) -> Void) {
    for wait in gap.waits { report(wait, found) }
  }

  private func report(_ wait: Interval, _ found: (Interval) -> Void) {
    if wait.length > threshold { found(wait) }
  }
}
