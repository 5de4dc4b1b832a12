/// The one judgement of a slow node, as leader, relay, source or lease holder (outlier ejection, as in Envoy).
///
/// A node is late while its delay is well above that of its peers. Once it has been late for about as long as its crash would have
/// stalled the group, it is ejected from its duty. It stays ejected while it is late, and for a backoff after that.
struct OutlierDetector: Sendable {
  /// A delay that exceeds the peers' by less is not worth a change.
  static var tolerance: TimeSpan { .milliseconds(50) }
  /// The late time that causes an ejection, and the first backoff.
  private static var budget: TimeSpan { .seconds(1) }
  private static var longestBackoff: TimeSpan { .seconds(32) }
  /// A node may be late for one part in this many of the time.
  private static var forgiveness: Int64 { 20 }

  private struct Record: Sendable {
    let node: NodeID
    var lateTime = TimeSpan.zero
    var lastLate: Instant
    var backoff = TimeSpan.zero
    var ejectedUntil: Instant
  }

  /// Only nodes that were late recently.
  private var records: ContiguousArray<Record> = []

  /// `peers` is evaluated only for a delay above the tolerance.
  @inline(__always)
  static func isLate(_ delay: TimeSpan, peers: @autoclosure () -> TimeSpan) -> Bool {
    guard delay > tolerance else { return false }
    let usual = peers()
    return delay > usual + usual / 2 + tolerance
  }

  /// The delay of the peers: their median, or the lower of the middle two. Zero if there are none.
  static func median(_ delays: some Sequence<TimeSpan>) -> TimeSpan {
    let sorted = delays.sorted()
    return sorted.isEmpty ? .zero : sorted[(sorted.count - 1) / 2]
  }

  func isEjected(_ node: NodeID, at now: Instant) -> Bool {
    records.contains { $0.node == node && $0.ejectedUntil > now }
  }

  func ejected(at now: Instant) -> [NodeID] { records.filter { $0.ejectedUntil > now }.map(\.node) }

  var ejectionEnds: [Instant] { records.map(\.ejectedUntil) }

  /// Records a node's delay, which stands for a span of time.
  @inline(__always)
  mutating func record(
    _ delay: TimeSpan, of node: NodeID, peers: @autoclosure () -> TimeSpan, lasting span: TimeSpan, at now: Instant
  ) {
    if Self.isLate(delay, peers: peers()) { recordLate(node, for: span, at: now) }
  }

  /// Records the gap between two runs of a node's periodic timer.
  @inline(__always)
  mutating func record(gap: TimeSpan, of node: NodeID, usual: @autoclosure () -> TimeSpan, at now: Instant) {
    if Self.isLate(gap, peers: usual()) { recordPause(gap, of: node, at: now) }
  }

  /// Records a span in which a node did not do its duty. One pause, however long, ejects no node: it is over.
  mutating func recordPause(_ span: TimeSpan, of node: NodeID, at now: Instant) {
    recordLate(node, for: min(span, Self.budget / 2), at: now)
  }

  /// Ejects a node that has failed in its duty.
  mutating func eject(_ node: NodeID, at now: Instant) {
    if !isEjected(node, at: now) { recordLate(node, for: Self.budget, at: now) }
  }

  /// Ages the records by a span that a simulation skips.
  mutating func skip(_ span: TimeSpan) {
    for index in records.indices {
      records[index].lastLate = records[index].lastLate - span
      records[index].ejectedUntil = records[index].ejectedUntil - span
    }
  }

  @inline(never)
  private mutating func recordLate(_ node: NodeID, for span: TimeSpan, at now: Instant) {
    records.removeAll { max($0.lastLate, $0.ejectedUntil) + Self.longestBackoff <= now }
    var record =
      records.firstIndex { $0.node == node }.map { records.remove(at: $0) }
      ?? Record(node: node, lastLate: now, ejectedUntil: now)
    let lateTime = max(.zero, record.lateTime - (now - record.lastLate) / Self.forgiveness) + span
    // The late time outlasts the backoff, so a node that relapses is ejected again without delay.
    (record.lateTime, record.lastLate) = (min(lateTime, Self.budget), now)
    if lateTime >= Self.budget {
      if record.ejectedUntil <= now { record.backoff = min(max(Self.budget, record.backoff * 2), Self.longestBackoff) }
      record.ejectedUntil = now + record.backoff
    }
    records.append(record)
  }
}

/// A node that is denied a duty at present, because it was slow in it.
package struct Ejection: Sendable, Hashable {
  package enum Duty: String, Sendable {
    case leader, relay, source
    case leaseHolder = "lease holder"
  }

  package let node: NodeID
  package let duty: Duty
}
