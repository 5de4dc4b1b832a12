import Raft
import Testing

@testable import RaftNetns

@Suite("When the CPUs are kept from idling")
struct IdlePreventionDecisionTests {
  /// Wakes a thread every millisecond, late in `watched` percent of cases with idle prevention and `unwatched` without.
  /// Returns how long the CPUs were kept from idling.
  private func watched(for span: TimeSpan, unwatched: Int, watched: Int) -> TimeSpan {
    var decision = IdlePreventionDecision(at: .zero)
    var total = TimeSpan.zero
    for step in 1...(span.nanoseconds / 1_000_000) {
      let isLate = step % 100 < (decision.isWatching ? watched : unwatched)
      decision.woke(late: isLate ? .milliseconds(2) : .microseconds(20), at: .zero + .milliseconds(step))
      if decision.isWatching { total = total + .milliseconds(1) }
    }
    return total
  }

  @Test func offIfThreadsWakeOnTime() {
    #expect(watched(for: .seconds(60), unwatched: 0, watched: 100) == .zero)
  }

  @Test func onIfItHelps() {
    // It is off for 250 ms at the start, and for 250 ms in each probe of whether it is still needed.
    let total = watched(for: .seconds(60), unwatched: 22, watched: 1)
    #expect(total >= .seconds(58) && total < .seconds(60))
  }

  @Test func soonOffIfItHarms() {
    #expect(watched(for: .seconds(60), unwatched: 2, watched: 5) <= .seconds(1))
  }

  @Test func aFewWakeUpsAreInconclusive() {
    var decision = IdlePreventionDecision(at: .zero)
    for second in 1...40 as ClosedRange<Int64> { decision.woke(late: .seconds(1), at: .zero + .seconds(second)) }
    #expect(!decision.isWatching)
  }
}
