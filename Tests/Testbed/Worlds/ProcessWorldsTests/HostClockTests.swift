import Raft
import Testing

@testable import RaftProcessWorlds

@Suite struct HostClockTests {
  /// A machine's clock that is an hour ahead and runs fast by `ppm`.
  private func shown(at time: Instant, ppm: Int64) -> Instant {
    time + .seconds(3_600) + .nanoseconds(time.nanoseconds * ppm / 1_000_000)
  }

  /// Runs clock exchanges for a minute, with asymmetric and occasionally long delays.
  private func compare(ppm: Int64, _ check: (HostClock, Instant) -> Void) -> HostClock {
    var clock = HostClock()
    for step: Int64 in 0..<600 {
      let sent = Instant.zero + .milliseconds(100 * step)
      let arrived = sent + .microseconds(step % 7 == 3 ? 40_000 : 50)
      clock.recordExchange(sent: sent, shown: shown(at: arrived, ppm: ppm), received: arrived + .microseconds(250))
      check(clock, arrived)
    }
    return clock
  }

  @Test(arguments: [-990, -50, 0, 50, 990] as [Int64])
  func boundsContainTheTrueTimeAndStayNarrow(ppm: Int64) {
    let clock = compare(ppm: ppm) { clock, now in
      for time in [now - .seconds(5), now, now + .milliseconds(99)] {
        #expect(clock.driverTimes(of: shown(at: time, ppm: ppm)).contains(time))
      }
      #expect(clock.error < .microseconds(300))
    }
    #expect(!clock.exceededDrift)
  }

  @Test func fasterDriftIsDetected() { #expect(compare(ppm: 2_000) { _, _ in }.exceededDrift) }

  @Test func theDriversOwnClockIsExact() {
    let time = Instant.zero + .seconds(5)
    #expect(HostClock().driverTimes(of: time) == time...time)
  }
}
