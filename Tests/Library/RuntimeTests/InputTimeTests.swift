import Glibc
import NIOCore
import Raft
import RaftSystem
import Testing

@testable import RaftRuntime

/// Leases need input to be stamped no earlier than it arrived, by a clock that keeps running during suspend.
@Suite(.serialized) struct InputTimeTests {
  @Test func laterInputOfATurnGetsALaterTime() async throws {
    let group = try await TestGroup.voters(1)
    let host = try #require(group.nodes[NodeID(1)]).host
    let (arrival, stamp, buffered) = try await host.loop.submit { () -> (Instant, Instant, Instant) in
      host.turns.schedule()
      usleep(2_000)
      let arrival = MonotonicClock.now
      let stamp = host.turns.time()
      usleep(2_000)
      return (arrival, stamp, host.turns.timeOfBufferedInput())
    }.get()
    #expect(stamp >= arrival)
    #expect(buffered == stamp, "a request from a chunk that has its time costs no clock read")
    await group.stopAll()
  }

  /// Tells the two clocks apart only on a machine that has been suspended, or in a time namespace.
  @Test func theClockIncludesSuspend() {
    var time = timespec()
    let before = MonotonicClock.now
    clock_gettime(CLOCK_BOOTTIME, &time)
    let after = MonotonicClock.now
    let sinceBoot = Instant(nanoseconds: Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec))
    #expect(before <= sinceBoot && sinceBoot <= after)
  }
}
