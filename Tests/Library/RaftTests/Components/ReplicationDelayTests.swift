import Testing

@testable import Raft

@Suite struct ReplicationDelayTests {
  /// A leader of three that has sent one entry and one round every 10 ms. Each follower has answered the last round, and has so many entries.
  private func delay(followersHaving entries: [Int], sendDelay: TimeSpan = .zero, detour: TimeSpan = .zero) -> TimeSpan
  {
    var (state, delay) = (ReplicationState.leading(entries: 30), ReplicationDelay())
    for number in 1...30 as ClosedRange<UInt64> {
      state.wait(.milliseconds(10))
      delay.recordRound(Round(number), through: LogIndex(number), at: state.now)
    }
    for (slot, count) in zip(1..., entries) {
      delay.record(HeartbeatResponse(term: Term(1), round: Round(30)), from: slot, match: LogIndex(UInt64(count)))
    }
    return delay.ofQuorum(state) { _ in (sendDelay, detour) }
  }

  @Test func entriesHaveQueuedForAsLongAsHeartbeatsOvertookThem() {
    #expect(delay(followersHaving: [9, 19]) == .milliseconds(100))
    #expect(delay(followersHaving: [9, 9]) == .milliseconds(200))
  }

  @Test func aFollowerThatTheQuorumDoesNotNeedAddsNoDelay() { #expect(delay(followersHaving: [1, 30]) == .zero) }

  @Test func aRelaysDetourIsNoQueue() {
    #expect(delay(followersHaving: [19, 19], detour: .milliseconds(70)) == .milliseconds(30))
  }

  @Test func theHostsConnectionsCount() {
    #expect(delay(followersHaving: [30, 30], sendDelay: .milliseconds(40)) == .milliseconds(40))
  }

  @Test func aCongestedConnectionTakesOneMessageAndThenOpensAgain() {
    var window = Inflights()
    var isLimited = window.recordCongestion(true, upTo: 1 << 20)
    #expect(isLimited && !window.isFull(limit: 256))
    window.add(LogIndex(1), bytes: 4_096)
    #expect(window.isFull(limit: 256))
    var steps = 0
    while isLimited, steps < 100 {
      isLimited = window.recordCongestion(false, upTo: 1 << 20)
      steps += 1
      #expect(!window.isFull(limit: 256))
    }
    #expect((20..<100).contains(steps))
  }
}
