import Raft

/// A recorded series of round trips that a link replays, over and over. Each holds until the next.
package struct RoundTripTrace: Hashable, Sendable {
  package struct Sample: Hashable, Sendable {
    package var at: TimeSpan
    package var roundTrip: TimeSpan

    package init(at: TimeSpan, roundTrip: TimeSpan) { (self.at, self.roundTrip) = (at, roundTrip) }
  }

  package static let longestRoundTrip = LinkModel.longestDelay * 2

  /// The first is at time zero.
  package let samples: [Sample]
  /// The last sample holds for the median spacing.
  package let period: TimeSpan
  /// Half of the round trip's mean over time.
  package let meanDelay: TimeSpan

  /// Nil unless there are two samples or more, in order of time, with positive round trips of at most ``longestRoundTrip``.
  package init?(_ samples: [Sample]) {
    let gaps = zip(samples, samples.dropFirst()).map { $1.at - $0.at }
    guard let first = samples.first, !gaps.isEmpty, gaps.allSatisfy({ $0 > .zero }),
      samples.allSatisfy({ $0.roundTrip > .nanoseconds(1) && $0.roundTrip <= Self.longestRoundTrip })
    else { return nil }
    let holds = gaps + [gaps.sorted()[(gaps.count - 1) / 2]]
    self.samples = samples.map { Sample(at: $0.at - first.at, roundTrip: $0.roundTrip) }
    period = holds.reduce(.zero, +)
    let area = zip(samples, holds).reduce(0) { $0 + $1.0.roundTrip.seconds * $1.1.seconds }
    meanDelay = TimeSpan(seconds: area / period.seconds / 2)
  }

  /// The one-way delay at a time since the start of the run, and until when it holds. `mean` is the link's delay, which is
  /// ``meanDelay`` unless a fault has scaled it.
  package func delay(at time: TimeSpan, mean: TimeSpan) -> (delay: TimeSpan, until: TimeSpan) {
    let offset = offset(of: time)
    let index = index(at: offset)
    let next = index + 1 < samples.count ? samples[index + 1].at : period
    let factor = Double(mean.nanoseconds) / Double(meanDelay.nanoseconds)
    let delay = (Double(samples[index].roundTrip.nanoseconds) / 2 * factor).rounded()
    return (.nanoseconds(Int64(min(delay, 1e18))), time - offset + next)
  }

  /// A trace whose first `length` equals this one from `start` on.
  package func part(from start: TimeSpan, length: TimeSpan) -> RoundTripTrace {
    let offset = offset(of: start)
    guard offset > .zero || length < period else { return self }
    // Repetitions are written out, since a trace that starts within a sample would repeat with another period.
    var (part, next) = ([Sample](), index(at: offset))
    while part.count < 2 || part[part.count - 1].at <= length {
      let sample = samples[next % samples.count]
      let at = sample.at + period * Int64(next / samples.count) - offset
      part.append(Sample(at: max(.zero, at), roundTrip: sample.roundTrip))
      next += 1
    }
    return RoundTripTrace(part) ?? self
  }

  private func offset(of time: TimeSpan) -> TimeSpan {
    let remainder = time.nanoseconds % period.nanoseconds
    return .nanoseconds(remainder < 0 ? remainder + period.nanoseconds : remainder)
  }

  /// The last sample at or before an offset.
  private func index(at offset: TimeSpan) -> Int {
    var (low, high) = (0, samples.count)
    while high - low > 1 {
      let middle = (low + high) / 2
      if samples[middle].at <= offset { low = middle } else { high = middle }
    }
    return low
  }
}
