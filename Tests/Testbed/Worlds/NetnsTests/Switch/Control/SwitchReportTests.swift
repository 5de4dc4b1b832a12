import Raft
import Testing

@testable import RaftNetns

@Suite("Reports are unambiguous lines of text")
struct SwitchReportTests {
  static var counters: PairCounters {
    var counters = PairCounters()
    (counters.received, counters.bytes, counters.sent, counters.lost) = (1, 2, 3, 4)
    (counters.overflowed, counters.cut, counters.duplicated, counters.late) = (5, 6, 7, .max)
    return counters
  }

  static var totals: SwitchTotals {
    var totals = SwitchTotals()
    (totals.received, totals.missed, totals.crowded, totals.unsent, totals.strange) = (1, 2, 3, 4, 5)
    totals.lateness.add(.milliseconds(3))
    return totals
  }

  static let reports: [SwitchReport] = [
    .ready(.realTime), .ready(.normal), .link(from: 1, to: 300, counters), .link(from: 2, to: 1, PairCounters()),
    .total(totals), .total(SwitchTotals()), .end, .refused("there is no endpoint 7"),
  ]

  @Test(arguments: reports)
  func reportsRoundTrip(report: SwitchReport) { #expect(SwitchReport(line: report.line) == report) }

  @Test func aReasonStaysOnOneLine() {
    #expect(SwitchReport.refused("a\nb  c").line == "refused a b c")
  }

  @Test(arguments: [
    "", "ready", "ready fast", "link 1", "link 1 2", "link 1 2 received=1", "end 1", "refused", "total",
    "total received=1",
    SwitchReport.total(SwitchTotals()).line + ":0", SwitchReport.total(SwitchTotals()).line + ":x",
    SwitchReport.link(from: 1, to: 2, PairCounters()).line + " more=1",
    SwitchReport.link(from: 1, to: 2, PairCounters()).line.replacing("lost=0", with: "lost=-1"),
  ])
  func whatIsNoReportIsNotTaken(line: String) { #expect(SwitchReport(line: line) == nil) }

  @Test func latenessIsCountedByPowersOfTwo() {
    var histogram = LatenessHistogram()
    for late in [-5, 0, 1, 2, 3, 4, 1_000, 100_000_000] as [Int64] { histogram.add(.microseconds(late)) }
    #expect(Array(histogram.counts.prefix(4)) == [2, 1, 2, 1])
    #expect(histogram.counts[10] == 1)
    #expect(histogram.counts[LatenessHistogram.size - 1] == 1)
    #expect(histogram.total == 8)
  }
}
