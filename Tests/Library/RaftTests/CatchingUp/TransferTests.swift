import Testing

@testable import Raft

/// How snapshots travel: as fast as the line, whatever it does to them, with bounds on what is under way.
@Suite struct TransferTests {
  private static let megabyte = 1 << 20

  @Test func aLongWayDoesNotMakeItSlow() throws {
    let outcome = try #require(TransferLine().send(10 * Self.megabyte, chunk: 256 << 10))
    // One chunk a round trip would take 40 of them.
    #expect(outcome.took <= .milliseconds(1_200), "\(outcome)")
    #expect(outcome.chunksSent == 40)
  }

  /// What else passes the line waits behind the snapshot; on the slowest one, two chunks alone take 0.4 s.
  @Test(arguments: [(1_250_000, 1_500), (12_500_000, 700), (60_000_000, 400)] as [(Int, Int64)])
  func theLineIsBusyAndItsQueueIsShort(bytesPerSecond: Int, milliseconds: Int64) throws {
    var line = TransferLine()
    line.bytesPerSecond = bytesPerSecond
    let outcome = try #require(line.send(10 * bytesPerSecond, chunk: 256 << 10))
    #expect(outcome.took <= .seconds(12), "\(outcome)")
    #expect(outcome.mostInFlight <= TransferLine.limits.bytes + 256 << 10, "\(outcome)")
    #expect(outcome.longestQueue <= .milliseconds(milliseconds), "\(outcome)")
  }

  @Test(arguments: [false, true]) func whateverTheNetworkDoesEverythingArrives(isOld: Bool) throws {
    for seed in 0..<40 as Range<UInt64> {
      var line = TransferLine()
      line.isOld = isOld
      (line.lost, line.repeated) = (Int(seed % 4), 10)
      line.jitter = .milliseconds(seed % 2 == 0 ? 0 : 60)
      let outcome = line.send(3 * Self.megabyte + Int(seed), chunk: 64 << 10, seed: seed)
      #expect(outcome != nil, "seed \(seed)")
    }
  }

  @Test func anOldReceiverOnAnOrderedLineGetsItAsFast() throws {
    var line = TransferLine()
    line.isOld = true
    let outcome = try #require(line.send(10 * Self.megabyte, chunk: 256 << 10))
    #expect(outcome.took <= .milliseconds(1_200), "\(outcome)")
  }

  @Test func reorderingAloneCostsNoWait() throws {
    var line = TransferLine()
    line.jitter = .milliseconds(40)
    let outcome = try #require(line.send(10 * Self.megabyte, chunk: 256 << 10))
    #expect(outcome.took <= .milliseconds(1_600) && outcome.chunksSent == 40, "\(outcome)")
  }

  @Test func earlyChunksAreKeptInOrderAndWithinTheirBounds() {
    func chunk(_ offset: Int, _ count: Int) -> FeedSnapshot {
      FeedSnapshot(
        stream: FeedStream(1), snapshot: SnapshotDescription(last: at(1, 1), configuration: Configuration(voters: [])),
        offset: offset, bytes: [UInt8](repeating: 0, count: count), isLast: false)
    }
    var early = EarlyChunks<FeedSnapshot>()
    for offset in [30, 10, 20, 10] { early.keep(chunk(offset, 10), limit: 30) }
    early.keep(chunk(40, 1), limit: 30)
    #expect(early.removeChunk(at: 5) == nil)
    #expect(early.removeChunk(at: 10)?.offset == 10)
    #expect(early.removeChunk(at: 30)?.offset == 30, "what lies before is forgotten")
    #expect(early.removeChunk(at: 40) == nil, "there was no room for it")
    for offset in 0..<2_000 { early.keep(chunk(offset, 0), limit: 30) }
    #expect((0..<2_000).filter { early.removeChunk(at: $0) != nil }.count == EarlyChunks<FeedSnapshot>.capacity)
  }
}
