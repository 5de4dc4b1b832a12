import Raft
import RaftBase

/// What a run has paid besides its instances, for disks, transfer and CPU credits, and what it is likely to pay.
struct UsageForecast {
  /// The projection is this much above the measured rates, so that their noise does not break a budget.
  private static let margin = 1.1

  private let epoch: TimeSpan
  /// The cumulative cost in US dollars, in order of time.
  private var samples: [(at: Instant, usd: Double)] = [(.zero, 0)]

  init(epoch: TimeSpan) { self.epoch = epoch }

  /// A rate is measured over at least the time up to here.
  var firstSample: Instant { .zero + epoch / 8 }

  var lastSample: Instant { samples.last!.at }

  /// Ignores a sample that is too early for a rate.
  mutating func record(_ spent: Money, at time: Instant) {
    guard time >= firstSample else { return }
    if lastSample >= time { samples.removeLast() }
    samples.append((time, spent.usd))
  }

  func cost(from start: Instant, to end: Instant) -> Money {
    Money(nanoUSD: Int64(min(1e18, max(0, spent(by: end) - spent(by: start)) * 1e9).rounded(.up)))
  }

  private func spent(by time: Instant) -> Double {
    let next = samples.prefixLength { $0.at <= time }
    let last = samples[next - 1]
    guard next == samples.count else {
      return last.usd + (samples[next].usd - last.usd) * (time - last.at).seconds / (samples[next].at - last.at).seconds
    }
    guard time > last.at, last.at > .zero else { return last.usd }
    // The next epoch is like the last one, and those after it like the run so far.
    let start = max(.zero, last.at - epoch)
    let recent = (last.usd - spent(by: start)) / (last.at - start).seconds
    let mean = last.usd / last.at.seconds
    let near = min(time - last.at, epoch)
    return last.usd + Self.margin * (recent * near.seconds + mean * (time - last.at - near).seconds)
  }
}
