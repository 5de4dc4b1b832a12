import Raft
import Testing

@testable import RaftRuntime

@Suite struct NoteLimitTests {
  @Test func whatFailsAgainAndAgainIsToldOfNowAndThenWithACount() {
    var limit = LogRateLimit()
    let start = Instant(nanoseconds: 5_000_000_000)
    for _ in 0..<LogRateLimit.atOnce { #expect(limit.admit("a", at: start) == "a") }
    for _ in 0..<7 { #expect(limit.admit("a", at: start) == nil) }
    let later = start + LogRateLimit.interval
    #expect(limit.admit("b", at: later) == "b (7 similar lines were suppressed)")
    #expect(limit.admit("b", at: later) == nil)
    // After a long time without any, as many come at once as in the beginning, and no more.
    let muchLater = later + .seconds(100_000)
    #expect((0..<100).count { _ in limit.admit("c", at: muchLater) != nil } == LogRateLimit.atOnce)
  }
}
