import Testing

@testable import Raft

/// A transfer fills the spare capacity of any path, queues little, and finishes whatever the path does.
@Suite struct TransferTests {
  private static let megabyte = 1 << 20

  @Test(arguments: [false, true]) func aLongPathCostsOnlySlowStart(isOld: Bool) throws {
    var path = TransferPath()
    path.isOld = isOld
    let outcome = try #require(path.send(10 * Self.megabyte))
    // From 4 KiB, twelve doublings cover 10 MiB.
    #expect(outcome.took <= path.roundTrip * 15 && outcome.bytesSent == 10 * Self.megabyte, "\(outcome.took)")
  }

  @Test(arguments: [125_000, 2_500_000, 60_000_000], [1, 80] as [Int64])
  func itTakesTheSpareCapacityOfALinkAndQueuesLittle(bytesPerSecond: Int, roundTrip: Int64) throws {
    let path = TransferPath(roundTrip: .milliseconds(roundTrip), bytesPerSecond: bytesPerSecond, foreignLoad: 0.5)
    let outcome = try #require(path.send(5 * bytesPerSecond))
    #expect(outcome.took <= .seconds(13), "\(outcome.took) for 10 s of spare capacity")
    #expect(outcome.mostInFlight <= TransferPath.limits.inflightBytes + TransferPath.limits.chunkBytes)
    // On the slowest link the first window is what queues.
    let floor = TimeSpan.nanoseconds(Int64(TransferWindow.initialBytes * 1_000_000_000 / bytesPerSecond))
    #expect(
      outcome.queueing(percentile: 50) <= TransferWindow.target * 2 + floor, "\(outcome.queueing(percentile: 50))")
    // Probing for more capacity overshoots for a round trip.
    #expect(
      outcome.queueing(percentile: 90) <= TransferWindow.target * 5 + floor * 2, "\(outcome.queueing(percentile: 90))")
  }

  @Test func jitterIsNotMistakenForQueueing() throws {
    var path = TransferPath(roundTrip: .milliseconds(80), bytesPerSecond: 10_000_000)
    (path.jitter, path.isOrdered) = (.milliseconds(30), true)
    let outcome = try #require(path.send(100_000_000))
    #expect(outcome.took <= .seconds(15), "\(outcome.took) for 10 s of the link")
  }

  @Test(arguments: [1, 80] as [Int64]) func itYieldsToItsHostsOtherTraffic(roundTrip: Int64) throws {
    let path = TransferPath(
      roundTrip: .milliseconds(roundTrip), bytesPerSecond: 20_000_000, foreignLoad: 0.65, isLocal: true)
    let outcome = try #require(path.send(70_000_000))
    #expect(outcome.took <= .seconds(14), "\(outcome.took) for 10 s of spare capacity")
    #expect(outcome.queueing(percentile: 100) <= .milliseconds(10), "\(outcome.queueing(percentile: 100))")
  }

  @Test func itKeepsASmallShareOfAnOverloadedInterface() throws {
    let path = TransferPath(roundTrip: .milliseconds(1), bytesPerSecond: 20_000_000, foreignLoad: 2, isLocal: true)
    let outcome = try #require(path.send(20_000_000))
    #expect((8..<12).contains(outcome.took.seconds), "\(outcome.took) for 1 s of the interface")
  }

  @Test func itOutrunsTheLog() throws {
    var path = TransferPath(roundTrip: .milliseconds(1), bytesPerSecond: 20_000_000, foreignLoad: 2, isLocal: true)
    path.logGrowth = 6_000_000
    let outcome = try #require(path.send(20_000_000))
    #expect(outcome.took.seconds * Double(path.logGrowth) < 20_000_000, "\(outcome.took)")
  }

  /// Entries in flight on credit must not count as the window's first messages.
  @Test func theWindowOpensWhileCreditIsInFlight() throws {
    var (pacer, log) = (TransferPacer(), RaftLog(after: at(9, 1)))
    let busy = EgressStatus(isBusy: true, bytesSent: 0)
    pacer.update(log, end: log.lastIndex, egress: busy, at: .zero)
    for end in 1...3 as ClosedRange<UInt64> {
      log.append(Entry(term: Term(1), payload: .command(Array(repeating: 0, count: 16 << 10))))
      pacer.update(log, end: log.lastIndex, egress: busy, at: .zero)
      let grant = pacer.grant(largest: 1 << 20, limit: 1 << 24, at: .zero)
      pacer.sent(try #require(grant).bytes, through: end, under: try #require(grant), at: .zero)
    }
    #expect(pacer.grant(largest: 1 << 20, limit: 1 << 24, at: .zero) == nil)
    pacer.update(log, end: log.lastIndex, egress: EgressStatus(isBusy: false, bytesSent: 0), at: .zero)
    #expect(pacer.grant(largest: 1 << 20, limit: 1 << 24, at: .zero) != nil)
  }

  @Test func theMinimumRateIsNotAddedToTheSpareCapacity() throws {
    var path = TransferPath(roundTrip: .milliseconds(1), bytesPerSecond: 20_000_000, foreignLoad: 0.6, isLocal: true)
    path.logGrowth = 5_000_000
    let outcome = try #require(path.send(80_000_000))
    #expect(outcome.queueing(percentile: 99) <= .milliseconds(10), "\(outcome.queueing(percentile: 99))")
  }

  @Test func onlyTheLostChunkIsRetransmitted() throws {
    var path = TransferPath(roundTrip: .milliseconds(90), bytesPerSecond: 90_000_000)
    path.lost = 1
    let outcome = try #require(path.send(300_000_000))
    #expect(outcome.took <= .seconds(10) && outcome.bytesSent < 320_000_000, "\(outcome.took), \(outcome.bytesSent) B")
  }

  @Test(arguments: [false, true]) func everythingArrivesDespiteNetworkFaults(isOld: Bool) throws {
    for seed in 0..<16 as Range<UInt64> {
      var path = TransferPath()
      path.isOld = isOld
      (path.lost, path.duplicated) = (Int(seed % 4), 10)
      path.jitter = .milliseconds(seed % 2 == 0 ? 0 : 60)
      #expect(path.send(Self.megabyte / 2 + Int(seed), seed: seed) != nil, "seed \(seed)")
    }
  }

  @Test func reorderingCausesNoRetransmission() throws {
    var path = TransferPath()
    path.jitter = .milliseconds(20)
    let outcome = try #require(path.send(10 * Self.megabyte))
    #expect(outcome.took <= .seconds(8) && outcome.bytesSent == 10 * Self.megabyte, "\(outcome.took)")
  }
}
