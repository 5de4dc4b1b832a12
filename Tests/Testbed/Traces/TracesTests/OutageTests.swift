import Raft
import Testing

@testable import RaftTraces

@Suite struct OutageTests {
  private static let threshold = TimeSpan.seconds(1)

  private struct Wait {
    var intended: Double
    var ended: Double
    var isOK = true
  }

  /// The outages that a detector finds in operations that end in this order, as pairs of milliseconds.
  private func outages(_ waits: [Wait], horizon: Double = 10_000) -> [[Double]] {
    var detector = OutageDetector(threshold: Self.threshold, horizon: TimeSpan(milliseconds: horizon))
    var found: [OutageDetector.Interval] = []
    for wait in waits {
      detector.record(
        intended: at(wait.intended), ended: at(wait.ended), isSuccess: wait.isOK, found: { found.append($0) })
    }
    detector.finish { found.append($0) }
    return found.map { [$0.start.seconds * 1e3, $0.end.seconds * 1e3] }
  }

  /// The leader crashes. New requests are served soon after the next election, and earlier ones only later.
  @Test func anOperationThatWaitsThroughAnOutageAndEndsLaterCounts() {
    let waits = [
      Wait(intended: 4_990, ended: 5_000), Wait(intended: 6_900, ended: 7_000), Wait(intended: 6_990, ended: 7_010),
      Wait(intended: 5_005, ended: 7_900),
    ]
    #expect(outages(waits) == [[5_005, 7_000]])
    #expect(outages(waits.dropLast()) == [])
  }

  @Test func anOutageSpansTheGapBetweenSuccessesWhileAClientWaits() {
    #expect(outages([Wait(intended: 0, ended: 10), Wait(intended: 5, ended: 2_000)]) == [[10, 2_000]])
    // The run begins without a success, and ends without one.
    #expect(outages([Wait(intended: 100, ended: 1_200)]) == [[100, 1_200]])
    #expect(outages([Wait(intended: 0, ended: 10), Wait(intended: 5, ended: 2_000, isOK: false)]) == [[10, 2_000]])
    // A gap equal to the threshold is not an outage.
    #expect(outages([Wait(intended: 0, ended: 10), Wait(intended: 5, ended: 1_010)]) == [])
  }

  @Test func thereIsNoOutageWithoutRequests() {
    #expect(outages([Wait(intended: 0, ended: 10), Wait(intended: 60_000, ended: 60_010)]) == [])
    let idle = [
      Wait(intended: 0, ended: 10), Wait(intended: 1_000, ended: 3_000, isOK: false),
      Wait(intended: 4_000, ended: 5_000, isOK: false), Wait(intended: 6_001, ended: 7_500),
    ]
    #expect(outages(idle) == [[1_000, 5_000], [6_001, 7_500]])
  }

  @Test func anOutageIsReportedAsSoonAsNoOperationCanChangeIt() {
    var detector = OutageDetector(threshold: Self.threshold, horizon: .seconds(4))
    var found: [Double] = []
    func record(_ intended: Double, _ ended: Double) {
      detector.record(intended: at(intended), ended: at(ended), isSuccess: true) { found.append($0.start.seconds) }
    }
    record(990, 1_000)
    record(2_500, 4_000)
    #expect(found.isEmpty && detector.earliestStart(now: at(4_000)) == at(0))
    record(6_000, 6_400)
    #expect(found.isEmpty, "one that was meant to start at 2.4 s may still end")
    record(6_490, 6_500)
    #expect(found == [2.5])
  }

  @Test func aFullyCoveredGapIsReportedImmediately() {
    var detector = OutageDetector(threshold: Self.threshold, horizon: .seconds(4))
    var found: [OutageDetector.Interval] = []
    // The second one waited since before the first success, so it covers all of the gap.
    for ended in [10.0, 3_000] {
      detector.record(intended: at(5), ended: at(ended), isSuccess: true) { found.append($0) }
    }
    #expect(found == [.init(start: at(10), end: at(3_000))])
  }

  @Test func pendingGapsAreBounded() {
    var detector = OutageDetector(threshold: Self.threshold, horizon: .seconds(20))
    var count = 0
    // Sparse operations: every gap may yet turn out to be an outage.
    for second in stride(from: 0.0, to: 10_000, by: 2) {
      detector.record(intended: at(second * 1_000), ended: at(second * 1_000 + 5), isSuccess: true) { _ in count += 1 }
      #expect(at(second * 1_000) - detector.earliestStart(now: at(second * 1_000)) <= .seconds(22))
    }
    #expect(count == 0)
  }
}
