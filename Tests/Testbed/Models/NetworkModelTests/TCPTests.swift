import Raft
import Testing

@testable import RaftNetworkModel

/// Unless a test says otherwise the round trip is 100 ms, so the first RTO is 300 ms.
struct TCPWindowTests {
  @Test(arguments: [(10, 50), (11, 150), (30, 150), (31, 250), (70, 250), (71, 350)] as [(Int, Int64)])
  func slowStartDoublesFromTenSegments(segments: Int, milliseconds: Int64) throws {
    for algorithm in [CongestionControl.reno, .cubic] {
      let host = try TCPHost(algorithm)
      let message = host.send(segments: segments)
      host.run(until: .milliseconds(1_000))
      #expect(host.arrivals[message] == .milliseconds(milliseconds))
    }
  }

  @Test func withoutAWindowEverythingLeavesImmediately() throws {
    let host = try TCPHost(.none)
    let message = host.send(segments: 7_000)
    #expect(host.arrivals[message] == .milliseconds(50))
  }

  @Test func anOpenWindowCostsNoEventsAndDoesNotGrow() throws {
    let host = try TCPHost(.cubic)
    for step in 1...200 {
      let message = host.send(100)
      #expect(host.arrivals[message] == host.now + .milliseconds(50))
      host.run(until: .milliseconds(Int64(step) * 30))
    }
    #expect(host.timersFired == 0)
    #expect(host.window == 10)
  }

  @Test func messagesOfOneTurnShareSegments() throws {
    let (together, apart) = (try TCPHost(.reno), try TCPHost(.reno))
    for step in 1...100 {
      together.send(100)
      apart.send(100)
      apart.run(until: .microseconds(Int64(step)))
    }
    apart.run(until: .milliseconds(1_000))
    #expect(together.arrivals[99] == .milliseconds(50))
    #expect(together.network.counters(from: a, to: b).bytes == 10_000 + 7 * 52)
    #expect(apart.arrivals[9] == .microseconds(50_009))
    // The first ack frees two segments, which the waiting messages fill.
    #expect(apart.arrivals[10] == .milliseconds(150) && apart.arrivals[37] == .milliseconds(150))
    #expect(apart.arrivals[38] == .microseconds(150_001))
  }

  @Test(arguments: [(450, 50), (5_000, 250)] as [(Int64, Int64)])
  func anIdleConnectionRestartsWithSlowStart(at: Int64, milliseconds: Int64) throws {
    let host = try TCPHost(.reno)
    host.send(segments: 150)
    host.run(until: .milliseconds(at))
    let message = host.send(segments: 70)
    host.run(until: .milliseconds(10_000))
    #expect(host.arrivals[message] == .milliseconds(at + milliseconds))
  }

  @Test func aWindowThatOnlyHeartbeatsUseDecays() throws {
    let host = try TCPHost(.reno)
    host.send(segments: 630)
    for step in 1...100 {
      host.run(until: .milliseconds(Int64(step) * 100))
      host.send(48, isUrgent: true)
      if step == 7 { #expect(try #require(host.window) >= 320) }
    }
    #expect(host.window == 10)
  }

  @Test func urgentMessagesOvertakeTheSendQueueButNotTheSocket() throws {
    let host = try TCPHost(.reno)
    let bulk = (0..<100).map { _ in host.send(16_384) }
    let urgent = host.send(48, isUrgent: true)
    host.run(until: .milliseconds(5_000))
    // Eight messages fill the 128 KiB, which take four round trips of slow start; all of them take seven.
    #expect(host.arrivals[urgent] == .milliseconds(350))
    #expect(host.arrivals[bulk[99]] == .milliseconds(650))
  }

  @Test func theSendQueueIsBounded() throws {
    let host = try TCPHost(.reno)
    for _ in 0..<40 { host.send(1 << 20) }
    // One message is in the socket and 32 MiB are queued.
    #expect(host.dropped == Array(33..<40))
  }

  @Test func closingDropsQueuedDataAndResetsTheWindow() throws {
    let host = try TCPHost(.reno) { $0.bandwidth = Bandwidth(bitsPerSecond: 1_000_000) }
    let waiting = host.send(segments: 1_000)
    host.run(until: .milliseconds(1_000))
    host.close(1)
    #expect(host.dropped == [waiting] && host.window == 10)
    let next = host.send(100)
    host.run(until: .milliseconds(2_000))
    #expect(try #require(host.arrivals[next]) < .milliseconds(1_080))
  }

  /// RFC 9438, 4.2: from 0.7 of 1000 segments the plateau is reached after the cube root of 300 / 0.4 seconds.
  @Test func cubicReturnsToItsPlateauAfterK() {
    var curve = CubicCurve()
    curve.recordLoss(window: 1_000)
    var window = 700.0
    var sizes: [Double] = []
    for step in 0..<1_500 {
      window += curve.increase(
        window: window, acknowledged: Int(window / 10), roundTrip: .milliseconds(100),
        at: .milliseconds(Int64(step) * 10))
      sizes.append(window)
    }
    for seconds in [3.0, 9.09, 14] {
      let offset = seconds - 9.086
      let expected: Double = 1_000 + 0.4 * offset * offset * offset
      let size = sizes[Int(seconds * 100)]
      #expect(abs(size - expected) < 3)
    }
  }
}

struct TCPLossTests {
  /// Mathis et al. 1997: MSS / RTT · sqrt(3 / 2p), which is 2.03 Mbit/s at 1 % and 70 ms. The formula ignores timeouts.
  @Test(arguments: [0.003, 0.01, 0.03])
  func renoFollowsTheMathisFormula(loss: Double) throws {
    let host = try TCPHost(.reno, roundTrip: .milliseconds(70)) { $0.loss = loss }
    let expected = 1_448 * 8 / 0.07 * (1.5 / loss).squareRoot() / 1e6
    let goodput = host.saturate(seconds: 300)
    #expect(abs(goodput / expected - 1) < 0.2, "\(goodput) Mbit/s, expected \(expected)")
    #expect(host.dropped.isEmpty)
  }

  /// RFC 9438, 5.1: at high loss rates CUBIC is in its Reno-friendly region.
  @Test func cubicIsRenoFriendlyAtOnePercent() throws {
    let host = try TCPHost(.cubic, roundTrip: .milliseconds(70)) { $0.loss = 0.01 }
    let goodput = host.saturate(seconds: 300)
    #expect(abs(goodput / 2.03 - 1) < 0.2, "\(goodput) Mbit/s")
  }

  @Test func threeLaterAcksTriggerAFastRetransmit() throws {
    let host = try TCPHost(.reno)
    let lost = try host.sendLostSegment()
    host.run(until: .milliseconds(1))
    let behind = host.send(segments: 3)
    host.run(until: .milliseconds(1_000))
    #expect(host.arrivals[lost] == .milliseconds(151) && host.arrivals[behind] == .milliseconds(151))
    #expect(host.window == 5)
  }

  @Test func oneLaterAckTriggersItAfterTheReorderingWindow() throws {
    let host = try TCPHost(.cubic)
    let lost = try host.sendLostSegment()
    host.run(until: .milliseconds(1))
    host.send(segments: 1)
    host.run(until: .milliseconds(1_000))
    #expect(host.arrivals[lost] == .milliseconds(175))
    #expect(host.window == 7)
  }

  @Test func aLostTailIsProbedAfterTwoRoundTrips() throws {
    let host = try TCPHost(.reno)
    try host.change(.setLoss(1))
    let message = host.send(segments: 2)
    host.run(until: .zero)
    try host.change(.setLoss(0))
    host.run(until: .milliseconds(1_000))
    // The probe at 202 ms repairs the second segment, and its ack reveals the loss of the first.
    #expect(host.arrivals[message] == .milliseconds(352))
  }

  /// The probe is at 300 ms, and the timeouts follow after 300, 600, 1200 and 2400 ms.
  @Test(arguments: [(100, 300), (500, 600), (1_000, 1_200), (2_000, 2_400), (4_000, 4_800)] as [(Int64, Int64)])
  func timeoutsBackOffAndSeeTheCurrentLinkState(outage: Int64, retransmitted: Int64) throws {
    let host = try TCPHost(.cubic) { $0.loss = 1 }
    let message = host.send(100)
    host.run(until: .milliseconds(outage))
    try host.change(.setLoss(0))
    host.run(until: .milliseconds(10_000))
    #expect(host.arrivals[message] == .milliseconds(retransmitted + 50))
  }

  @Test(arguments: [false, true])
  func nodesCloseASilentConnectionAndClientsDoNot(isClient: Bool) throws {
    let host = try TCPHost(.cubic, isClient: isClient) { $0.loss = 1 }
    let message = host.send(100)
    host.run(until: .milliseconds(4_999))
    #expect(host.dropped.isEmpty)
    host.run(until: .milliseconds(6_000))
    try host.change(.setLoss(0))
    host.run(until: .milliseconds(20_000))
    #expect(host.dropped == (isClient ? [] : [message]))
    #expect(host.arrivals[message] == (isClient ? .milliseconds(9_650) : nil))
  }

  @Test func lostAcksStallTheSender() throws {
    let host = try TCPHost(.reno)
    try host.change(.setLoss(1), back: true)
    let (first, second) = (host.send(segments: 10), host.send(segments: 1))
    host.run(until: .milliseconds(2_000))
    #expect(host.arrivals[first] == .milliseconds(50) && host.arrivals[second] == nil)
    try host.change(.setLoss(0), back: true)
    host.run(until: .milliseconds(5_000))
    #expect(host.arrivals[second] != nil)
  }

  @Test func anAckedProbeDoesNotCountTowardsALaterSilence() throws {
    let host = try TCPHost(.reno)
    try host.change(.setLoss(1), back: true)
    host.send(100)
    host.run(until: .milliseconds(100))
    try host.change(.setLoss(0), back: true)
    host.run(until: .milliseconds(10_000))
    let lost = try host.sendLostSegment()
    host.run(until: .milliseconds(11_000))
    #expect(host.dropped.isEmpty && host.arrivals[lost] != nil)
  }

  @Test(arguments: CongestionControl.allCases, 1...12 as ClosedRange<UInt64>)
  func everyMessageArrivesOnceAndInOrderWhateverTheLinkDoes(algorithm: CongestionControl, seed: UInt64) throws {
    let host = try TCPHost(algorithm, seed: seed, isClient: true) { $0.jitter = .normal(deviation: .milliseconds(5)) }
    var random = RandomSource(seed: seed, stream: 0)
    for _ in 0..<400 {
      let effect: LinkEffect? =
        switch random.next(below: 40) {
        case 0: .setLoss(random.nextUnit() / 3)
        case 1: .setLoss(0)
        case 2: .setBandwidth(Bandwidth(bitsPerSecond: 100_000 + random.next(below: 20_000_000)))
        case 3: .setQueueLimit(Int(random.next(below: 30_000)))
        case 4: .setDelay(.milliseconds(Int64(random.next(below: 200))))
        case 5: .restore
        default: nil
        }
      if let effect { try host.change(effect, back: random.nextBool(probability: 0.3)) }
      host.send(1 + Int(random.next(below: random.nextBool(probability: 0.1) ? 60_000 : 500)))
      host.run(until: host.now + .milliseconds(Int64(random.next(below: 40))))
    }
    for back in [false, true] { try host.change(.restore, back: back) }
    host.run(until: host.now + .seconds(300))
    let arrivals = (0..<host.sent).compactMap { host.arrivals[$0] }
    #expect(arrivals.count == host.sent && arrivals == arrivals.sorted())
    // The connection is back on the fast path, which needs no events.
    let last = host.send(100)
    #expect(host.arrivals[last] != nil)
  }
}

struct TCPBandwidthTests {
  @Test(arguments: CongestionControl.allCases)
  func headersTakeTheirShareOfASaturatedLink(algorithm: CongestionControl) throws {
    // The queue is deep enough for slow start, so no segment is sent twice.
    let host = try TCPHost(algorithm) {
      ($0.bandwidth, $0.queueLimit) = (Bandwidth(bitsPerSecond: 10_000_000), 16 << 20)
    }
    _ = host.saturate(seconds: 2)
    let start = host.now
    host.run(until: start + .seconds(2))
    let arrived = host.arrivals.values.count { $0 > start && $0 <= host.now }
    let share = Double(arrived * 16_384 * 8) / 2e7
    let expected: Double = 1_448 / 1_500
    #expect(abs(share - expected) < 0.01)
  }

  /// A queue of one bandwidth-delay product keeps the link busy after the window is halved.
  @Test(arguments: [CongestionControl.reno, .cubic])
  func aFullQueueDropsSegmentsAndBoundsTheWindow(algorithm: CongestionControl) throws {
    let host = try TCPHost(algorithm) {
      ($0.bandwidth, $0.queueLimit) = (Bandwidth(bitsPerSecond: 10_000_000), 125_000)
    }
    let goodput = host.saturate(seconds: 60)
    #expect(goodput > 9 && goodput < 9.66, "\(goodput) Mbit/s")
    #expect(host.network.counters(from: a, to: b).overflowed > 1)
    #expect(try #require(host.window) < 2 * 125_000 / 1_500 + 10)
  }

  @Test func connectionsShareALink() throws {
    let host = try TCPHost(.none) { $0.bandwidth = Bandwidth(bitsPerSecond: 12_000_000) }
    let (first, second) = (host.send(segments: 100), host.send(144_800, from: 2, to: 3))
    host.run(until: .milliseconds(1_000))
    #expect(host.arrivals[first] == .milliseconds(150) && host.arrivals[second] == .milliseconds(250))
  }

  /// A segment takes 100 ms at 120 kbit/s and 1 ms at 12 Mbit/s.
  @Test func queuedDataLeavesAtTheCurrentBandwidth() throws {
    let (slow, fast) = (Bandwidth(bitsPerSecond: 120_000), Bandwidth(bitsPerSecond: 12_000_000))
    let host = try TCPHost(.none) { $0.bandwidth = fast }
    let message = host.send(segments: 1_000)
    host.run(until: .milliseconds(95))
    try host.change(.setBandwidth(slow))
    host.run(until: .milliseconds(2_050))
    try host.change(.setBandwidth(fast))
    host.run(until: .milliseconds(10_000))
    // 100 segments by 100 ms, 20 by 2100 ms, and 880 after that.
    #expect(host.arrivals[message] == .milliseconds(2_100 + 880 + 50))
  }
}
