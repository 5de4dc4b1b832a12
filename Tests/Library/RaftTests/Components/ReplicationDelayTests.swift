import Testing

@testable import Raft

@Suite struct ReplicationDelayTests {
  /// A leader of three that has appended one entry and begun one round every 10 ms, and has sent each at once up to `sent`.
  /// Each follower has answered the last round, and has this many entries.
  private func delay(
    followersHaving entries: [Int], sent: UInt64 = 30, lateBy late: TimeSpan = .zero, sendDelay: TimeSpan = .zero,
    detour: TimeSpan = .zero
  ) -> TimeSpan {
    var (state, delay, progress) = (ReplicationState.leading(entries: 30), ReplicationDelay(), Progress())
    progress.becomeReplicate()
    for number in 1...30 as ClosedRange<UInt64> {
      state.wait(.milliseconds(10))
      delay.recordRound(Round(number), through: LogIndex(number), at: state.now)
      if number <= sent { progress.sent(count: 1, at: state.now + late, inflightLimit: 256) }
    }
    for (slot, count) in zip(1..., entries) {
      progress.match = LogIndex(UInt64(count))
      delay.record(HeartbeatResponse(term: Term(1), round: Round(30)), from: slot, progress)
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

  @Test func entriesThatWaitForTheNextWindowDoNotQueue() {
    #expect(delay(followersHaving: [19, 19], sent: 20) == .milliseconds(100))
    #expect(delay(followersHaving: [20, 20], sent: 20) == .zero)
  }

  /// Entry 2 left at 300 ms, and did not take entry 3 along, which had waited since 30 ms.
  @Test func entriesThatAWholeWindowLeftBehindDo() {
    #expect(delay(followersHaving: [1, 1], sent: 2, lateBy: .milliseconds(280)) == .milliseconds(270))
  }
}
