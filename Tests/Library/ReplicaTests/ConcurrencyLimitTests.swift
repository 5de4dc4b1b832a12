import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Concurrency limit") struct ConcurrencyLimitTests {
  /// A FIFO bottleneck behind a network path, with a constant arrival rate. Requests over the limit are rejected.
  private struct Bottleneck {
    var limit = ConcurrencyLimit(target: .milliseconds(100), floor: 4)
    var service = TimeSpan.milliseconds(2)
    var path = TimeSpan.milliseconds(70)
    var now = Instant.zero
    var free = Instant.zero
    private var inFlight: [(sent: Instant, done: Instant)] = []

    /// Returns the completions per second, the rejections and the highest latency during a period of load.
    @discardableResult
    mutating func offer(_ rate: Int64, seconds: Int64) -> (throughput: Int64, rejected: Int, latency: TimeSpan) {
      var (completed, rejected, latency) = (Int64(0), 0, TimeSpan.zero)
      for _ in 0..<rate * seconds {
        now = now + TimeSpan.seconds(1) / rate
        while let first = inFlight.first, first.done <= now {
          limit.recordCompletion(sent: first.sent, inFlight: inFlight.count, at: first.done)
          inFlight.removeFirst()
          completed += 1
          latency = max(latency, first.done - first.sent)
        }
        if inFlight.count < limit.limit {
          free = max(free, now) + service
          inFlight.append((now, max(free + path, inFlight.last?.done ?? .zero)))
        } else {
          rejected += 1
        }
      }
      return (completed / seconds, rejected, latency)
    }
  }

  @Test func aBundleAboveTheLimitIsNotPacedForLong() {
    var limit = ConcurrencyLimit(target: .milliseconds(100), floor: 4)
    let now = Instant.zero + .milliseconds(150)
    limit.recordCompletion(sent: .zero, inFlight: 1, at: now)
    limit.recordCollapse(at: now)
    limit.recordSend(inFlight: 140, weight: 140, at: now)
    #expect(limit.limit == 140 && limit.nextStart > now && limit.nextStart < now + .milliseconds(300))
  }

  @Test(arguments: [550, 1_000, 5_000] as [Int64])
  func overloadKeepsTheBottleneckBusyAndItsQueueShort(rate: Int64) {
    var bottleneck = Bottleneck()
    bottleneck.offer(100, seconds: 1)
    bottleneck.offer(rate, seconds: 6)
    let steady = bottleneck.offer(rate, seconds: 10)
    #expect(steady.throughput >= 495)
    // The path, the target, and one probe beyond it.
    #expect(steady.latency < .milliseconds(200))
    bottleneck.offer(250, seconds: 1)
    #expect(bottleneck.offer(250, seconds: 3).rejected == 0)
    #expect(!bottleneck.limit.isActive)
  }

  @Test(arguments: [200, 700, 5_000] as [Int64])
  func aLongerPathIsNotOverload(milliseconds: Int64) {
    var bottleneck = Bottleneck()
    bottleneck.offer(450, seconds: 2)
    bottleneck.path = .milliseconds(milliseconds)
    #expect(bottleneck.offer(450, seconds: 10).rejected == 0)
    #expect(!bottleneck.limit.isActive)
  }

  @Test func aQueueThatStopsGrowingIsNotMistakenForPathDelay() {
    var bottleneck = Bottleneck()
    bottleneck.offer(500, seconds: 2)
    // A stall leaves a queue that a load at capacity neither drains nor lengthens.
    bottleneck.free = bottleneck.now + .milliseconds(300)
    #expect(bottleneck.offer(500, seconds: 3).rejected == 0)
    bottleneck.offer(600, seconds: 8)
    let steady = bottleneck.offer(600, seconds: 5)
    #expect(steady.throughput >= 495 && steady.latency < .milliseconds(200))
  }

  @Test(arguments: [true, false]) func aQueueFromBeforeTheFirstReplyIsDrained(restarts: Bool) {
    var bottleneck = Bottleneck()
    bottleneck.free = .zero + .seconds(1)
    bottleneck.offer(500, seconds: 2)
    if restarts { bottleneck.limit.restart(inFlight: 535, at: bottleneck.now) }
    bottleneck.limit.holdBacklog(inFlight: 535, at: bottleneck.now)
    bottleneck.offer(600, seconds: 20)
    let steady = bottleneck.offer(600, seconds: 5)
    #expect(steady.throughput >= 495 && steady.latency < .milliseconds(200))
  }

  /// Each of these latencies halves the limit, unless it shows that the reductions before it had no effect.
  @Test(arguments: [([500, 600, 520, 590], 800), ([900, 600, 400, 250], 50)] as [([Int64], Int)])
  func reductionsAreUndoneIfTheQueueOnlyVaries(milliseconds: [Int64], limit: Int) {
    var path = PathEstimate(target: .milliseconds(100))
    path.base = .milliseconds(10)
    var controller = LimitController(limit: 800, .init(requests: 4, waitsForOthers: false), drainingSince: nil)
    for latency in milliseconds {
      var round = LatencyRound(start: .zero)
      _ = round.record(sent: .zero, inFlight: controller.limit, at: .zero + .milliseconds(latency))
      controller.endRound(round, inFlight: controller.limit, &path)
    }
    #expect(controller.limit == limit)
  }

  @Test func aSlowStartFindsTheCapacity() {
    var bottleneck = Bottleneck()
    bottleneck.limit.holdBacklog(inFlight: 0, at: .zero)
    #expect(bottleneck.offer(5_000, seconds: 2).latency < .milliseconds(300))
    #expect(bottleneck.offer(5_000, seconds: 2).throughput >= 495)
  }

  @Test func aPathThatGrowsDuringOverloadIsFilledAgain() {
    var bottleneck = Bottleneck()
    bottleneck.offer(100, seconds: 1)
    bottleneck.offer(1_000, seconds: 5)
    bottleneck.path = .milliseconds(250)
    bottleneck.offer(1_000, seconds: 10)
    #expect(bottleneck.offer(1_000, seconds: 5).throughput >= 495)
  }

  @Test func aRejectionLimitsToWhatTheServerAccepted() {
    var limit = ConcurrencyLimit(target: .milliseconds(100), floor: 4)
    limit.recordRejection(inFlight: 50)
    #expect(limit.limit == 49)
    limit.recordRejection(inFlight: 1)
    #expect(limit.limit == 4)
  }
}
