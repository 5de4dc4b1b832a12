import Raft
import RaftBase

/// Request counts or rates, one per period, of which some may be missing.
package struct PeriodicSamples {
  package typealias Sample = (at: TimeSpan, value: Double)

  /// The load during periods without a sample.
  package enum GapRule: String, CaseIterable, Sendable {
    /// There were no requests.
    case zero
    /// The previous rate continued.
    case hold
    /// The previous count covers the gap too.
    case spread
  }

  private let samples: [Sample]
  /// The time that a sample covers; nil if it was not stated and the samples are not evenly spaced.
  package let period: TimeSpan?

  /// The times must increase. Without a `period` there must be at least two.
  package init(_ samples: [Sample], period: TimeSpan? = nil) {
    self.samples = samples
    self.period = period ?? Self.usualSpacing(of: samples)
  }

  /// The spacing of most samples, provided that no two are much closer.
  private static func usualSpacing(of samples: [Sample]) -> TimeSpan? {
    let spacings = zip(samples.dropFirst(), samples).map { $0.at - $1.at }.sorted()
    let median = spacings[spacings.count / 2]
    return isGap(median, period: spacings[0]) ? nil : median
  }

  /// Whether a sample is missing, rather than late.
  package static func isGap(_ spacing: TimeSpan, period: TimeSpan) -> Bool { spacing - period > period / 2 }

  /// When the last sample ends.
  package var end: TimeSpan {
    let last = samples[samples.count - 1].at
    return last + (period ?? last - samples[samples.count - 2].at)
  }

  /// The rates. Without a `rule`, gaps are zero, and `noting` is told about them.
  package func points(areCounts: Bool, rule: GapRule? = nil, noting: (TableNote) -> Void) -> [RatePoint] {
    var points: [RatePoint] = []
    var (missing, firstGap) = (0, TimeSpan?.none)
    for (index, sample) in samples.enumerated() {
      var length = (index + 1 < samples.count ? samples[index + 1].at : end) - sample.at
      var gap: TimeSpan?
      if let period, rule != .spread, Self.isGap(length, period: period) {
        missing += Int((length.seconds / period.seconds).rounded()) - 1
        (length, gap) = (period, sample.at + period)
        firstGap = firstGap ?? gap
      }
      points.append(
        RatePoint(time: sample.at, rate: areCounts ? Self.rounded(sample.value / length.seconds) : sample.value))
      if let gap, rule != .hold { points.append(RatePoint(time: gap, rate: 0)) }
    }
    guard rule == nil else { return points }
    if let period, let firstGap {
      noting(
        TableNote(
          found:
            "no value for \(missing) of \(missing + samples.count) periods of \(Self.text(period)) (first at \(Self.text(firstGap)))",
          readAs: "no requests", advice: "choose with eraft import --gaps zero, hold or spread"))
    } else if period == nil {
      noting(
        TableNote(
          found: "unevenly spaced rows", readAs: "lasting until the next row",
          advice: "if rows are missing, state what one covers with eraft import --period"))
    }
    return points
  }

  /// Rounds a rate to six decimal places: more digits would only make an imported file larger.
  package static func rounded(_ rate: Double) -> Double { (rate * 1e6).rounded() / 1e6 }

  private static func text(_ span: TimeSpan) -> String { FixedDecimals.shortText(span.nanoseconds, decimals: 9) + "s" }
}
