import Foundation
import Raft
import RaftKeyValue
import RaftWorkload
import Testing

@testable import RaftTraces

/// Steady windows and their weights.
@Suite struct RunClockTests {
  private func seconds(_ count: Double) -> Instant { .zero + TimeSpan(seconds: count) }

  /// Simulated 2 s to 4 s stand for 200 s, and 5 s to 6 s for 10 s.
  private func clock() -> RunClock {
    let clock = RunClock(isSampled: true)
    clock.addWindow(from: seconds(2), to: seconds(4), weight: 100)
    clock.addWindow(from: seconds(5), to: seconds(6), weight: 10)
    return clock
  }

  @Test("The clock skips at the end of a window: what begins there begins after the skip, what ends there before it")
  func skips() {
    let clock = clock()
    for (simulated, start, end, weighted, weight) in [
      (0.0, 0.0, 0.0, 0.0, 1), (2, 2, 2, 2, 100), (3, 3, 3, 102, 100), (4, 202, 4, 202, 1), (5, 203, 203, 203, 10),
      (5.5, 203.5, 203.5, 208, 10), (6, 213, 204, 213, 1), (7, 214, 214, 214, 1),
    ] {
      #expect(clock.run(seconds(simulated)) == seconds(start) && clock.run(end: seconds(simulated)) == seconds(end))
      #expect(clock.weighted(seconds(simulated)) == seconds(weighted) && clock.weight(at: seconds(simulated)) == weight)
      #expect(clock.simulated(seconds(start)) == seconds(simulated))
    }
    #expect(clock.simulated(seconds(100)) == seconds(4) && clock.simulated(seconds(210)) == seconds(6))
  }

  @Test("Windows lie on the grid of the run's clock, and end where the weight changes")
  func windows() {
    let plan = WindowPlan(length: .milliseconds(1_500), clock: clock())
    let ends = sequence(first: Instant.zero) { plan.end(after: $0) }.prefix(10)
    #expect(Array(ends) == [0, 1.5, 2, 3, 4, 4.5, 5, 6, 7.5, 9].map(seconds))
  }

  @Test("Counts, percentiles, outages and elections are weighted, and rows keep what was simulated")
  func weightedSummary() throws {
    var recorder = Recorder(
      names: threeSites(), settings: try RecorderSettings(window: .seconds(1_000), load: .seconds(303)),
      clock: RunClock(isSampled: true))
    recorder.leaderElected(node: NodeID(0), term: Term(1), at: .zero)
    for start in [100.0, 200, 300] { recorder.record(operation(intended: start, ended: start + 500)) }
    recorder.beginSteadyWindow(from: seconds(1), to: seconds(4), weight: 100)
    recorder.record(operation(intended: 1_100, ended: 1_110))
    // It waits for 2 s of the window.
    recorder.record(operation(intended: 1_500, ended: 3_500))
    recorder.record(operation(intended: 3_990, ended: 4_000.0 + 10))
    recorder.record(operation(intended: 4_500, ended: 4_510))
    let summary = recorder.finish(at: seconds(6))
    #expect(summary.measured == .seconds(303) && summary.sampling?.simulated == .seconds(6))
    #expect(summary.total?.offered == 304 && summary.unavailable == .seconds(200))
    #expect(summary.total?.latencies?.p50.seconds ?? 1 < 0.021 && summary.total?.latencies?.p90 == .seconds(2))
    #expect(recorder.rows.outages.map(\.duration) == [.seconds(200)])
    #expect(recorder.rows.latency.map(\.weight) == [1, 1, 1, 100, 100, 100, 1])
    let windows = recorder.rows.availability.filter { $0.site == "all" && $0.operation == "all" }
    #expect(windows.map(\.offered) == [3, 3, 1] && windows.map(\.weight) == [1, 100, 1])
    #expect(recorder.rows.segments.map(\.resume) == [seconds(301)])
  }

  @Test("The standard error of a Poisson count is its weight times the root of the count")
  func standardError() throws {
    var squares = 0.0
    for seed in 1...40 as ClosedRange<UInt64> {
      var random = RandomSource(seed: seed)
      var recorder = Recorder(
        names: threeSites(), settings: try RecorderSettings(latencies: .none), clock: RunClock(isSampled: true))
      recorder.beginSteadyWindow(from: .zero, to: seconds(4), weight: 50)
      for start in (0..<400).map({ _ in Double(random.next(below: 4_000)) }).sorted() {
        recorder.record(operation(intended: start, ended: start + 1))
      }
      let error = try #require(recorder.finish(at: seconds(5)).sampling?.standardError(of: .operations))
      squares += error * error
    }
    // 40 estimates with 7 degrees of freedom each: their root mean square has a relative error of 4 %.
    #expect(abs((squares / 40).squareRoot() / (50 * 20) - 1) < 0.15)
  }
}
