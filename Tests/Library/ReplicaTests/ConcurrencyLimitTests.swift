import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Concurrency limit") struct ConcurrencyLimitTests {
  /// A FIFO bottleneck for 500 requests per second, with senders behind network paths. Requests over a sender's limit are rejected.
  private struct Bottleneck {
    struct Sender {
      var path = TimeSpan.milliseconds(70)
      var limit = ConcurrencyLimit(target: .milliseconds(100), floor: 4)
      var inFlight: [(sent: Instant, queueing: TimeSpan, done: Instant)] = []
      /// The recent share of its requests that it could send.
      var share = 1.0
    }

    struct Period {
      var throughput: Int64 = 0
      var rejected = 0
      var latency = TimeSpan.zero
    }

    var senders = [Sender()]
    var now = Instant.zero
    var free = Instant.zero

    @discardableResult
    mutating func offer(_ rate: Int64, seconds: Int64) -> Period { offerEach(rate, seconds: seconds)[0] }

    mutating func offerEach(_ rate: Int64, seconds: Int64) -> [Period] {
      var periods = senders.map { _ in Period() }
      for _ in 0..<rate * seconds {
        now = now + TimeSpan.seconds(1) / rate
        for index in senders.indices {
          var sender = senders[index]
          complete(&sender, &periods[index])
          send(&sender, &periods[index], rate: rate)
          senders[index] = sender
        }
      }
      for index in periods.indices { periods[index].throughput /= seconds }
      return periods
    }

    private func complete(_ sender: inout Sender, _ period: inout Period) {
      while let first = sender.inFlight.first, first.done <= now {
        let excess = 1 / sender.share
        sender.limit.record(
          .init(sent: first.sent, queueing: first.queueing, inFlight: sender.inFlight.count), excess: excess,
          at: first.done)
        sender.inFlight.removeFirst()
        period.throughput += 1
        period.latency = max(period.latency, first.done - first.sent)
      }
    }

    private mutating func send(_ sender: inout Sender, _ period: inout Period, rate: Int64) {
      let fits = sender.inFlight.count < sender.limit.limit
      sender.share += ((fits ? 1 : 0) - sender.share) / Double(rate)
      guard fits else {
        period.rejected += 1
        return
      }
      let queueing = max(free, now) - now
      free = max(free, now) + .milliseconds(2)
      sender.inFlight.append((now, queueing, max(free + sender.path, sender.inFlight.last?.done ?? .zero)))
    }
  }

  @Test(arguments: [550, 1_000, 5_000] as [Int64])
  func overloadKeepsTheBottleneckBusyAndItsQueueShort(rate: Int64) {
    var bottleneck = Bottleneck()
    bottleneck.offer(100, seconds: 1)
    bottleneck.offer(rate, seconds: 8)
    let steady = bottleneck.offer(rate, seconds: 10)
    #expect(steady.throughput >= 495)
    // The path, a set point of at most twice the target, and one step beyond it.
    #expect(steady.latency < .milliseconds(rate > 1_000 ? 320 : 250))
    bottleneck.offer(250, seconds: 1)
    #expect(bottleneck.offer(250, seconds: 3).rejected == 0)
    #expect(!bottleneck.senders[0].limit.isActive)
  }

  @Test(arguments: [200, 700, 5_000] as [Int64])
  func aLongerPathIsNotOverload(milliseconds: Int64) {
    var bottleneck = Bottleneck()
    bottleneck.offer(450, seconds: 2)
    bottleneck.senders[0].path = .milliseconds(milliseconds)
    #expect(bottleneck.offer(450, seconds: 10).rejected == 0)
    #expect(!bottleneck.senders[0].limit.isActive)
  }

  /// A load at capacity neither drains nor lengthens the queue that a stall leaves.
  @Test(arguments: [0, 2] as [Int64]) func aStandingQueueIsDrained(since second: Int64) {
    var bottleneck = Bottleneck()
    if second > 0 { bottleneck.offer(500, seconds: second) }
    bottleneck.free = bottleneck.now + .seconds(1)
    bottleneck.offer(500, seconds: 8)
    let steady = bottleneck.offer(500, seconds: 5)
    #expect(steady.throughput >= 490)
    #expect(steady.latency < .milliseconds(200))
  }

  @Test func aBurstThatDrainsSetsNoLimit() {
    var bottleneck = Bottleneck()
    bottleneck.offer(100, seconds: 1)
    bottleneck.free = bottleneck.now + .milliseconds(150)
    #expect(bottleneck.offer(100, seconds: 1).rejected == 0)
    #expect(!bottleneck.senders[0].limit.isActive)
  }

  @Test func aNearAndADistantSenderWithTheSameDemandGetLikeShares() {
    var bottleneck = Bottleneck()
    bottleneck.senders = [.init(path: .milliseconds(2)), .init(path: .milliseconds(250))]
    _ = bottleneck.offerEach(750, seconds: 15)
    let shares = bottleneck.offerEach(750, seconds: 10).map(\.throughput)
    #expect(shares.allSatisfy { (200...300).contains($0) })
  }

  @Test func aSlowStartFindsTheCapacity() {
    var bottleneck = Bottleneck()
    bottleneck.senders[0].limit.holdBacklog(inFlight: 0, at: .zero)
    #expect(bottleneck.offer(5_000, seconds: 2).latency < .milliseconds(400))
    #expect(bottleneck.offer(5_000, seconds: 2).throughput >= 495)
  }

  @Test func aPathThatGrowsDuringOverloadIsFilledAgain() {
    var bottleneck = Bottleneck()
    bottleneck.offer(100, seconds: 1)
    bottleneck.offer(1_000, seconds: 5)
    bottleneck.senders[0].path = .milliseconds(250)
    bottleneck.offer(1_000, seconds: 4)
    #expect(bottleneck.offer(1_000, seconds: 5).throughput >= 495)
  }

  @Test func aBundleRaisesALimitThatIsSmallerThanItself() {
    var limit = ConcurrencyLimit(target: .milliseconds(100), floor: 4)
    limit.holdBacklog(inFlight: 0, at: .zero)
    limit.recordSend(weight: 140, at: .zero)
    #expect(limit.limit == 140)
  }

  /// Whole requests must reach a small window whatever its fraction is.
  @Test(arguments: [60, 100, 150, 200, 250, 400] as [Int64])
  func lateRequestsAloneRaiseALimitFromItsFloor(roundTrip: Int64) {
    var limit = ConcurrencyLimit(target: .milliseconds(40), floor: 4)
    var now = Instant.zero
    for _ in 0..<200 {
      limit.holdBacklog(inFlight: 0, at: now)
      let (sent, inFlight) = (now, limit.spareLimit)
      now = now + .milliseconds(roundTrip)
      limit.record(.init(sent: sent, queueing: .zero, inFlight: inFlight), at: now)
    }
    #expect(limit.spareLimit > 100)
  }

  @Test func aRejectionLimitsToWhatTheServerAccepted() {
    var limit = ConcurrencyLimit(target: .milliseconds(100), floor: 4)
    limit.recordRejection(inFlight: 50, at: .zero)
    #expect(limit.limit == 49)
    limit.recordRejection(inFlight: 1, at: .zero)
    #expect(limit.limit == 4)
  }

  @Test(arguments: [0, 250, 3_900, 4_000, 99_999, 1_000_000, 120_000_000] as [Int64])
  func aReplyCarriesItsDelayWithinSixPercent(microseconds: Int64) {
    var delay = QueueingDelay()
    delay.raise(to: .microseconds(microseconds))
    delay.raise(to: .microseconds(microseconds / 2))
    #expect(delay.span <= .microseconds(microseconds))
    #expect(delay.span >= .microseconds(microseconds - max(250, microseconds / 16)))
  }
}
