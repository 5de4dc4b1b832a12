import Raft
import Testing

@testable import RaftRuntime

@Suite struct NoteLimitTests {
  @Test func repeatedFailuresAreLoggedPeriodicallyWithACount() {
    var limit = LogRateLimit()
    let start = Instant(nanoseconds: 5_000_000_000)
    for _ in 0..<LogRateLimit.atOnce { #expect(limit.admit("a", at: start) == "a") }
    for _ in 0..<7 { #expect(limit.admit("a", at: start) == nil) }
    let later = start + LogRateLimit.interval
    #expect(limit.admit("b", at: later) == "b (7 similar lines were suppressed)")
    #expect(limit.admit("b", at: later) == nil)
    // After a long quiet period, the allowed burst is the same as at the start, and no larger.
    let muchLater = later + .seconds(100_000)
    #expect((0..<100).count { _ in limit.admit("c", at: muchLater) != nil } == LogRateLimit.atOnce)
  }
}
