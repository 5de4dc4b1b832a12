import Raft
import Testing

@testable import RaftNodeHarness
@testable import RaftRuntime

/// Fitting costs to measured work.
struct CostFitTests {
  private func work(
    turns: UInt64 = 0, _ messages: UInt64, _ kibibytes: UInt64, _ operations: UInt64, _ costs: [Double]
  ) -> NodeWork {
    let seconds =
      Double(turns) * costs[0] + Double(messages) * costs[1] + Double(kibibytes) * costs[2]
      + Double(operations) * costs[3]
    return NodeWork(
      cpu: TimeSpan(nanoseconds: Int64((seconds * 1e9).rounded())), turns: turns, messages: messages,
      bytes: kibibytes << 10,
      operations: operations)
  }

  @Test func exactMeasurementsRecoverTheCosts() {
    let costs = [20e-6, 1e-6, 0.5e-6, 3e-6]
    let fit = CostFit([
      work(turns: 800, 10_000, 900, 5_000, costs), work(turns: 1_500, 2_000, 80_000, 500, costs),
      work(turns: 400, 30_000, 3_000, 60_000, costs), work(turns: 500, 500, 10, 20, costs),
    ])
    for (found, wanted) in zip(fit.costs, costs) { #expect(abs(found - wanted) < wanted * 1e-3) }
    #expect(fit.largestError < 1e-3)
  }

  @Test func aCostThatWouldBeNegativeIsZero() {
    // More operations take less time here, so operations explain none of it.
    let fit = CostFit([
      work(10_000, 0, 0, [0, 10e-6, 0, 0]), work(10_000, 0, 5_000, [0, 9e-6, 0, 0]),
      work(5_000, 0, 100, [0, 10e-6, 0, 0]),
    ])
    #expect(fit.costs[0] == 0 && fit.costs[2] == 0 && fit.costs[3] == 0)
    #expect(fit.costs[1] > 9e-6 && fit.costs[1] < 10.1e-6)
    #expect(fit.largestError > 0.01)
  }

  @Test func nothingMeasuredCostsNothing() {
    #expect(CostFit([]).costs == [0, 0, 0, 0])
  }
}
