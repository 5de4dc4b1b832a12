import Raft

/// The smoothed round-trip time and the timeouts derived from it (RFC 6298, with the bounds of Linux).
struct RoundTripEstimator {
  /// `TCP_RTO_MIN`. Linux applies it to the variance term, not to the sum.
  static var minimumMargin: TimeSpan { .milliseconds(200) }
  /// `TCP_RTO_MAX`.
  static var maximumTimeout: TimeSpan { .seconds(120) }

  private(set) var smoothed: TimeSpan
  private(set) var minimum: TimeSpan
  private var variation: Int64

  /// Starts from the sample that the handshake gives.
  init(first: TimeSpan) { (smoothed, minimum, variation) = (first, first, first.nanoseconds / 2) }

  @inline(__always)
  mutating func add(_ sample: TimeSpan) {
    let error = sample.nanoseconds &- smoothed.nanoseconds
    smoothed.nanoseconds &+= error >> 3
    variation &+= (abs(error) &- variation) >> 2
    minimum = min(minimum, sample)
  }

  /// The retransmission timeout (RTO) before any back-off.
  @inline(__always)
  var timeout: TimeSpan {
    TimeSpan(nanoseconds: smoothed.nanoseconds &+ max(variation &* 4, Self.minimumMargin.nanoseconds))
  }

  /// The RTO after `timeouts` consecutive timeouts.
  func timeout(after timeouts: Int) -> TimeSpan {
    min(min(timeout, Self.maximumTimeout) * (1 << Int64(min(timeouts, 10))), Self.maximumTimeout)
  }

  /// The timeout of a tail loss probe (RFC 8985, 7.2): a single segment may be waiting for a delayed ack.
  func probeTimeout(segmentsInFlight: Int) -> TimeSpan {
    smoothed * 2 + (segmentsInFlight == 1 ? Self.minimumMargin : .milliseconds(2))
  }
}
