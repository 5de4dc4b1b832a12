import Raft
import Testing

@testable import RaftNetns

@Suite("The switch's measurement report")
struct MeasurementReportTests {
  private static func result(microseconds: [Int64?]) -> DelayResult {
    DelayResult(
      delay: .milliseconds(10), times: microseconds.map { error in error.map { .milliseconds(10) + .microseconds($0) } }
    )
  }

  @Test func errorsAreMeasuredTimesMinusTheDelay() {
    let result = Self.result(microseconds: Array(0..<100).map { 99 - $0 })
    #expect(result.packets == 100 && result.lost == 0)
    #expect(result.median == .microseconds(50))
    #expect(result.p90 == .microseconds(90))
    #expect(result.p99 == .microseconds(99))
    #expect(result.longest == .microseconds(99))
  }

  @Test func boundsAreForTheMedianTheTailAndLoss() {
    #expect(Self.result(microseconds: [5, 5, 5]).isExact)
    #expect(Self.result(microseconds: [30, 30, 300]).isGood)
    #expect(!Self.result(microseconds: [30, 30, 300]).isExact)
    #expect(!Self.result(microseconds: [41, 41, 41]).isGood)
    #expect(!Self.result(microseconds: [-41, -41, -41]).isGood, "too early is no better")
    #expect(!Self.result(microseconds: [5, 5, 401]).isGood)
    #expect(!Self.result(microseconds: [5, 5, nil]).isGood)
    #expect(!Self.result(microseconds: [nil]).isGood)
    #expect(!Self.result(microseconds: []).isGood)
  }

  @Test func lossHasItsBinomialInterval() {
    #expect(LossResult(configured: 0.01, packets: 30_000, lost: 300).isGood)
    #expect(LossResult(configured: 0.01, packets: 30_000, lost: 356).isGood)
    #expect(!LossResult(configured: 0.01, packets: 30_000, lost: 357).isGood)
    #expect(!LossResult(configured: 0.01, packets: 30_000, lost: 243).isGood)
  }

  @Test func aCutMustBlockEverythingAndThenHeal() {
    #expect(CutResult(duringCut: 0, sentAfter: 300, arrivedAfter: 300).isGood)
    #expect(!CutResult(duringCut: 1, sentAfter: 300, arrivedAfter: 300).isGood)
    #expect(!CutResult(duringCut: 0, sentAfter: 300, arrivedAfter: 299).isGood)
  }

  @Test func bandwidthMayMissBySevenPercent() {
    #expect(BandwidthResult(configured: 100, measured: 93).isGood)
    #expect(BandwidthResult(configured: 100, measured: 107).isGood)
    #expect(!BandwidthResult(configured: 100, measured: 92.9).isGood)
  }

  @Test func unintendedLossFailsTheReport() {
    var report = MeasurementReport(
      hosts: 2, setUp: .zero, scheduling: .realTime, delays: [Self.result(microseconds: [5])], loss: nil,
      bandwidth: BandwidthResult(configured: 100, measured: 100),
      cut: CutResult(duringCut: 0, sentAfter: 1, arrivedAfter: 1), totals: SwitchTotals())
    #expect(report.isGood)
    report.totals.missed = 1
    #expect(!report.isGood)
  }
}
