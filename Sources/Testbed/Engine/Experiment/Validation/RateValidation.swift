import RaftWorkload

/// Rejects open-loop workloads that no run could finish.
extension Validation {
  /// The maximum rate of a phase in operations per second. Every arrival is simulated and recorded, even if it is shed,
  /// so one second at this rate already writes about 1 GB.
  static let rateLimit = 10_000_000.0

  func checkRates() {
    for (position, phase) in spec.workload.enumerated() {
      let arrivals = phase.ownArrivals.isEmpty ? [phase.load.arrival] : phase.ownArrivals
      let peak = arrivals.reduce(0) { $0 + Self.peakRate(of: $1) }
      guard peak > Self.rateLimit else { continue }
      let source = if case .trace = arrivals[0] { "trace" } else { "rate" }
      reading.refuse(
        "workload[\(position)].\(source)",
        "found up to \(RateText.format(peak)), expected at most \(RateText.format(Self.rateLimit)) at all sites together"
      )
    }
  }

  private static func peakRate(of arrival: Arrival) -> Double {
    switch arrival {
    case .closed: 0
    case .poisson(let rate), .constant(let rate): rate
    case .trace(let points): points.lazy.map(\.rate).max() ?? 0
    }
  }
}
