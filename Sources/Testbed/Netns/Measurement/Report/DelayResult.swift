import Raft

/// How exact the links were with one delay.
package struct DelayResult: Hashable, Sendable {
  /// The one-way delay that was asked for.
  package var delay: TimeSpan
  /// How many datagrams were sent.
  package var packets: Int
  /// How many of them did not arrive.
  package var lost: Int
  /// The median of the errors: one-way times less the delay. All errors are zero when nothing arrived.
  package var median: TimeSpan
  /// The error that nine of ten datagrams did not exceed.
  package var p90: TimeSpan
  /// The error that 99 of 100 datagrams did not exceed.
  package var p99: TimeSpan
  /// The greatest error.
  package var longest: TimeSpan

  /// What a busy machine has to keep to: 40 us for the median and 400 us for the 99th percentile, and nothing lost.
  package static let bounds = (median: TimeSpan.microseconds(40), p99: TimeSpan.microseconds(400))
  /// What the switch is made for: 15 and 80 us.
  package static let aims = (median: TimeSpan.microseconds(15), p99: TimeSpan.microseconds(80))

  /// Whether the bounds hold.
  package var isGood: Bool { keeps(Self.bounds) }
  /// Whether the aims were reached, too.
  package var isExact: Bool { keeps(Self.aims) }

  private func keeps(_ limits: (median: TimeSpan, p99: TimeSpan)) -> Bool {
    lost == 0 && packets > 0 && max(median, .zero - median) <= limits.median && p99 <= limits.p99
  }

  /// Sums up the one-way times of all datagrams, nil for those that were lost.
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
