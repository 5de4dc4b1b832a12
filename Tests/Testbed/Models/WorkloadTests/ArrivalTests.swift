import Raft
import RaftBase
import Testing

@testable import RaftWorkload

@Suite("Arrivals")
struct ArrivalTests {
  func arrivals(_ arrival: Arrival, place: SitePlace = SitePlace(index: 0, of: 1), until end: Instant) -> [Instant] {
    var clock = ArrivalClock(arrival, phaseStart: .zero, place: place)
    var random = RandomSource(seed: 9)
    var times: [Instant] = []
    var time = clock.next(after: .zero, &random)
    while time < end {
      times.append(time)
      time = clock.next(after: time, &random)
    }
    return times
  }

  @Test("Poisson: the rate, and the spread of exponential gaps")
  func poisson() {
    let times = arrivals(.poisson(rate: 2_000), place: SitePlace(index: 1, of: 2), until: milliseconds(10_000))
    #expect(abs(Double(times.count) - 10_000) < 400)
    let gaps = zip(times.dropFirst(), times).map { ($0 - $1).milliseconds }
    let mean = gaps.reduce(0, +) / Double(gaps.count)
    let variance = gaps.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(gaps.count)
    #expect(abs(mean - 1) < 0.04)
    #expect(abs(variance.squareRoot() - 1) < 0.06)
  }

  @Test("Constant: sites are interleaved at equal gaps, without drift")
  func constant() {
    var all: [Instant] = []
    for site in 0..<3 {
      all += arrivals(.constant(rate: 300), place: SitePlace(index: site, of: 3), until: milliseconds(100_000))
    }
    all.sort()
    #expect(all.count == 30_000)
    #expect(all[3] == milliseconds(10))
    #expect(all[29_997] == milliseconds(99_990))
    #expect(Set(zip(all.dropFirst(), all).map { ($0 - $1).nanoseconds / 1_000 }) == [3_333])
  }

  @Test("A rate trace: each segment has its own rate, which may be zero, and the last one continues")
  func trace() {
    let points = [
      RatePoint(time: .seconds(1), rate: 1_000), RatePoint(time: .seconds(2), rate: 0),
      RatePoint(time: .seconds(3), rate: 4_000),
    ]
    let times = arrivals(.trace(points: points), until: milliseconds(5_000))
    let counts = (0..<5).map { second in
      times.count { $0 >= milliseconds(second * 1_000) && $0 < milliseconds((second + 1) * 1_000) }
    }
    #expect(counts[0] == 0)
    #expect(abs(counts[1] - 1_000) < 130)
    #expect(counts[2] == 0)
    #expect(abs(counts[3] - 4_000) < 260)
    #expect(abs(counts[4] - 4_000) < 260)
    #expect(arrivals(.trace(points: [RatePoint(time: .zero, rate: 0)]), until: .distantFuture).isEmpty)
    #expect(arrivals(.poisson(rate: 1e-12), until: .distantFuture).count < 2)
  }
}
