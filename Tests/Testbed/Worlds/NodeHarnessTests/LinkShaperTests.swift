import Raft
import RaftBase
import RaftNetworkModel
import RaftWire
import Testing

@testable import RaftNodeHarness
@testable import RaftRuntime

/// Sender-side link emulation.
struct LinkShaperTests {
  private func shaper(_ change: (inout LinkModel) -> Void = { _ in }) throws -> LinkShaper<Int> {
    var shaper = LinkShaper<Int>(seed: 7, reservations: try LinkReservations(siteCount: 2, path: nil))
    var model = LinkModel(delay: .milliseconds(40))
    change(&model)
    try shaper.addPeer(3, over: model, now: .zero)
    return shaper
  }

  @Test func framesLeaveInOrderWhenTheirDelayIsOver() throws {
    var shaper = try shaper()
    for number in 0..<10 {
      let isSentAtOnce = shaper.admit(number, bytes: 100, for: 3, at: Instant(nanoseconds: Int64(number) * 1_000_000))
      #expect(!isSentAtOnce)
    }
    #expect(shaper.nextDue == Instant(nanoseconds: 40_000_000))
    let early = shaper.popDue(at: Instant(nanoseconds: 39_999_999))
    #expect(early?.payload == nil)
    var left: [Int] = []
    while let frame = shaper.popDue(at: Instant(nanoseconds: 44_000_000)) { left.append(frame.payload) }
    #expect(left == [0, 1, 2, 3, 4])
    #expect(shaper.nextDue == Instant(nanoseconds: 45_000_000))
  }

  @Test func aPeerWithoutAnEmulatedLinkHasNoDelay() throws {
    var shaper = try shaper()
    let isSentAtOnce = shaper.admit(1, bytes: 10, for: 9, at: .zero)
    #expect(isSentAtOnce)
    #expect(shaper.nextDue == .distantFuture)
  }

  @Test func bandwidthSpacesFramesOut() throws {
    // 1.2 Mbit/s: 1,448 bytes plus 52 bytes of headers take 10 ms.
    var shaper = try shaper { $0.bandwidth = Bandwidth(bitsPerSecond: 1_200_000) }
    for number in 0..<3 { _ = shaper.admit(number, bytes: 1_448, for: 3, at: .zero) }
    var due: [Int64] = []
    while let frame = shaper.popDue(at: .distantFuture - .seconds(1)) { due.append(frame.due.nanoseconds) }
    #expect(due == [50_000_000, 60_000_000, 70_000_000])
  }

  @Test func aCutLinkDropsInFlightAndNewFrames() throws {
    var shaper = try shaper()
    _ = shaper.admit(1, bytes: 10, for: 3, at: .zero)
    try shaper.set(LinkUpdate(peer: NodeID(3), delay: .milliseconds(5), isPartitioned: true), at: .zero)
    let isSentAtOnce = shaper.admit(2, bytes: 10, for: 3, at: .zero)
    #expect(!isSentAtOnce)
    let whileCut = shaper.popDue(at: Instant(nanoseconds: 100_000_000))
    #expect(whileCut?.payload == nil)
    try shaper.set(LinkUpdate(peer: NodeID(3), delay: .milliseconds(5)), at: Instant(nanoseconds: 100_000_000))
    _ = shaper.admit(3, bytes: 10, for: 3, at: Instant(nanoseconds: 100_000_000))
    let joined = shaper.popDue(at: Instant(nanoseconds: 200_000_000))
    #expect(joined?.payload == 3)
  }

  @Test func aRecordingReturnsAfterADelayHasReplacedIt() throws {
    let trace = RoundTripTrace([
      .init(at: .zero, roundTrip: .milliseconds(40)), .init(at: .seconds(10), roundTrip: .milliseconds(120)),
    ])
    var (shaper, update) = (try shaper { $0.trace = trace }, LinkUpdate(peer: NodeID(3), delay: .milliseconds(40)))
    for (second, replaces, expected) in [(1, true, 40), (2, false, 20)] as [(Int64, Bool, Int64)] {
      let now = Instant.zero + .seconds(second)
      update.replacesRecording = replaces
      try shaper.set(update, at: now)
      _ = shaper.admit(1, bytes: 10, for: 3, at: now)
      let frame = shaper.popDue(at: now + .milliseconds(500))
      #expect(frame?.due == now + .milliseconds(expected))
    }
  }

  @Test func aBrokenConnectionDropsOnlyItsOwnFrames() throws {
    var shaper = try shaper()
    try shaper.addPeer(4, over: LinkModel(delay: .milliseconds(10)), now: .zero)
    _ = shaper.admit(1, bytes: 10, for: 3, at: .zero)
    _ = shaper.admit(2, bytes: 10, for: 4, at: .zero)
    shaper.reset(3)
    let left = shaper.popDue(at: .distantFuture - .seconds(1))
    #expect(left?.payload == 2)
    #expect(shaper.nextDue == .distantFuture)
  }

  @Test func valuesOutOfRangeAreRejectedAndLeaveTheLinkUnchanged() throws {
    var shaper = try shaper()
    #expect(throws: NetworkError.self) {
      try shaper.set(LinkUpdate(peer: NodeID(3), delay: .seconds(-1)), at: .zero)
    }
    _ = shaper.admit(1, bytes: 10, for: 3, at: .zero)
    #expect(shaper.nextDue == Instant(nanoseconds: 40_000_000))
  }
}

extension LinkShaper {
  /// Adds a link from the first of two sites to the second.
  fileprivate mutating func addPeer(_ peer: Int, over model: LinkModel, now: Instant) throws {
    var table = LinkTable(try LatencyMatrix(sites: ["a", "b"], roundTrip: .zero, within: .zero))
    table[SiteID(0), SiteID(1)] = model
    try addPeer(peer, from: SiteID(0), to: SiteID(1), in: table, now: now)
  }
}
