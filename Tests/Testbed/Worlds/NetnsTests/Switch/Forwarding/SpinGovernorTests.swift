import Raft
import Testing

@testable import RaftNetns

@Suite("How long the switch's thread spins")
struct SpinGovernorTests {
  @Test func aThreadThatNeverSleepsIsForcedTo() {
    var governor = SpinGovernor(at: .zero)
    var sleep = TimeSpan.zero
    var now = Instant.zero
    // One second of continuous work.
    while now < .zero + .seconds(1) {
      now = now + .microseconds(10)
      governor.turn(at: now)
      guard governor.isTired else { continue }
      governor.add(sleep: SpinGovernor.nap)
      now = now + SpinGovernor.nap
      sleep = sleep + SpinGovernor.nap
    }
    #expect(sleep >= .milliseconds(149) && sleep <= .milliseconds(151))
  }

  @Test func sleepCreditDoesNotAccumulate() {
    var governor = SpinGovernor(at: .zero)
    governor.add(sleep: .seconds(10))
    governor.turn(at: .milliseconds(3))
    #expect(governor.isTired)
  }

  @Test func aLongSleepEndsEarlier() {
    let spans = [0, 100, 300, 1_000, 10_000, 50_000].map { TimeSpan.microseconds($0) }
    let watches = spans.map { SpinGovernor.watch(beforeDue: $0) }
    #expect(watches == watches.sorted())
    #expect(watches.allSatisfy { $0 > .zero && $0 <= .microseconds(200) })
  }
}
