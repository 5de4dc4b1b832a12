import Raft
import Testing

@testable import RaftRuntime

@Suite struct QueueMeasurementTests {
  /// The delay while a MB waits, after a hundred writes of 100 to 300 kB.
  private func delay(fsync: (Int) -> TimeSpan, bytesPerSecond: Int64) -> TimeSpan {
    var (queue, now) = (DiskQueue(), Instant.zero)
    for number in 1...100 {
      let bytes = 100_000 * (1 + number % 3)
      queue.submit(bytes: bytes, through: WriteSequence(UInt64(number)), at: now)
      now = now + fsync(number) + TimeSpan.seconds(Int64(bytes)) / bytesPerSecond
      queue.complete(through: WriteSequence(UInt64(number)), at: now)
    }
    queue.submit(bytes: 1_000, through: WriteSequence(101), at: now)
    queue.submit(bytes: 1_000_000, through: WriteSequence(102), at: now)
    return queue.delay
  }

  @Test func dataQueuesAtTheDisksThroughput() {
    #expect(abs(delay(fsync: { _ in .milliseconds(3) }, bytesPerSecond: 2_000_000).seconds - 0.488) < 0.025)
  }

  @Test func aSlowFsyncIsNoQueue() {
    #expect(delay(fsync: { .milliseconds($0 < 20 ? 3 : 300) }, bytesPerSecond: 1_000_000_000) < .milliseconds(5))
  }
}
