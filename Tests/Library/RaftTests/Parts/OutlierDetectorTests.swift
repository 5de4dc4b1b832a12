import Testing

@testable import Raft

@Suite struct OutlierDetectorTests {
  /// Whether a node with a timer of 150 ms is ejected after some pauses.
  @Test(
    arguments: [(60_000, 60, 1, false), (400, 1, 3, true), (400, 20, 50, false), (100, 1, 50, false)]
      as [(Int64, Int64, Int64, Bool)])
  func pauses(milliseconds: Int64, everySeconds: Int64, count: Int64, isEjected: Bool) {
    var (outliers, now) = (OutlierDetector(), Instant.zero)
    for _ in 0..<count {
      now = now + .seconds(everySeconds)
      outliers.record(gap: .milliseconds(150 + milliseconds), of: n(1), usual: .milliseconds(150), at: now)
    }
    #expect(outliers.isEjected(n(1), at: now) == isEjected && outliers.ejected(at: now + .seconds(32)) == [])
  }

  @Test(arguments: [(1, true), (400, false)] as [(Int64, Bool)])
  func aDelayCountsAgainstThatOfThePeers(peers: Int64, isEjected: Bool) {
    var outliers = OutlierDetector()
    outliers.record(.milliseconds(500), of: n(1), peers: .milliseconds(peers), lasting: .seconds(2), at: .zero)
    #expect(outliers.isEjected(n(1), at: .zero) == isEjected)
  }
}
