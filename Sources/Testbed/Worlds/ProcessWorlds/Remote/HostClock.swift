import Raft

/// Bounds on the offset between a machine's monotonic clock and the driver's. The default is the driver's own clock.
///
/// The machine reads its clock between the driver's request and the reply, which bounds the offset at that moment
/// whatever the delays in the two directions are. Before and after it, the bounds widen at the maximum drift rate.
struct HostClock: Hashable, Sendable {
  /// The clocks may drift by one part in this many: Linux lets NTP change the frequency of each by 500 ppm.
  static let driftDivisor: Int64 = 1_000

  /// The bounds of the machine's time minus the driver's, and the machine's time at which they held.
  private var offset = TimeSpan.zero...TimeSpan.zero
  private var measuredAt: Instant?
  /// Whether an exchange contradicted the earlier ones: the clock jumped or drifted faster, so some bounds were wrong.
  private(set) var exceededDrift = false

  var isMeasured: Bool { measuredAt != nil }
  /// The best estimate of how far the machine's clock is ahead of the driver's.
  var ahead: TimeSpan { offset.lowerBound + error }
  /// The maximum error of ``ahead`` at the last exchange.
  var error: TimeSpan { (offset.upperBound - offset.lowerBound) / 2 }

  /// Narrows the bounds by one exchange; `shown` is the machine's time, the others are the driver's.
  mutating func recordExchange(sent: Instant, shown: Instant, received: Instant) {
    var measured = (shown - max(sent, received))...(shown - sent)
    if isMeasured {
      let known = offset(at: shown)
      if known.overlaps(measured) { measured = measured.clamped(to: known) } else { exceededDrift = true }
    }
    (offset, measuredAt) = (measured, shown)
  }

  /// The driver's times at which the machine's clock may show `shown`.
  func driverTimes(of shown: Instant) -> ClosedRange<Instant> {
    let offset = offset(at: shown)
    return (shown - offset.upperBound)...(shown - offset.lowerBound)
  }

  private func offset(at shown: Instant) -> ClosedRange<TimeSpan> {
    guard let measuredAt else { return offset }
    let drift = max(shown - measuredAt, measuredAt - shown) / Self.driftDivisor
    return (offset.lowerBound - drift)...(offset.upperBound + drift)
  }
}
