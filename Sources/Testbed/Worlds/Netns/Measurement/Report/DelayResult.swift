import Raft

/// The accuracy of the links at one configured delay.
package struct DelayResult: Hashable, Sendable {
  /// The configured one-way delay.
  package var delay: TimeSpan
  /// How many datagrams were sent.
  package var packets: Int
  /// How many of them did not arrive.
  package var lost: Int
  /// The median error: measured one-way time minus `delay`. All errors are zero if nothing arrived.
  package var median: TimeSpan
  /// The 90th percentile of the error.
  package var p90: TimeSpan
  /// The 99th percentile of the error.
  package var p99: TimeSpan
  /// The maximum error.
  package var longest: TimeSpan

  /// The limits that even a busy machine must meet: 40 us at the median, 400 us at the 99th percentile, and no loss.
  package static let bounds = (median: TimeSpan.microseconds(40), p99: TimeSpan.microseconds(400))
  /// The switch's design targets: 15 and 80 us.
  package static let aims = (median: TimeSpan.microseconds(15), p99: TimeSpan.microseconds(80))

  /// Whether the bounds hold.
  package var isGood: Bool { keeps(Self.bounds) }
  /// Whether the design targets are met too.
  package var isExact: Bool { keeps(Self.aims) }

  private func keeps(_ limits: (median: TimeSpan, p99: TimeSpan)) -> Bool {
    lost == 0 && packets > 0 && max(median, .zero - median) <= limits.median && p99 <= limits.p99
  }

  /// Summarises the one-way times of all datagrams; nil marks a lost one.
  init(delay: TimeSpan, times: [TimeSpan?]) {
    let errors = times.compactMap { $0.map { $0 - delay } }.sorted()
    func quantile(_ share: Double) -> TimeSpan {
      errors.isEmpty ? .zero : errors[min(errors.count - 1, Int(Double(errors.count) * share))]
    }
    self.delay = delay
    packets = times.count
    lost = times.count - errors.count
    median = quantile(0.5)
    p90 = quantile(0.9)
    p99 = quantile(0.99)
    longest = errors.last ?? .zero
  }
}
