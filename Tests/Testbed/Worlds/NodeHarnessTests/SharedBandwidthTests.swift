import Foundation
import Raft
import RaftBase
import RaftNetworkModel
import RaftWire
import Testing

@testable import RaftNodeHarness
@testable import RaftRuntime

/// Senders of one site pair share its bandwidth, and all that a node sends shares its NIC. At 1.2 Mbit/s a frame takes 10 ms.
struct SharedBandwidthTests {
  private static let rate = Bandwidth(bitsPerSecond: 1_200_000)
  /// One segment: 1,500 bytes with its headers.
  private static let frameBytes = 1_448

  private func time(_ milliseconds: Int64) -> Instant { .zero + .milliseconds(milliseconds) }

  private func sender(_ reservations: LinkReservations, peers: [Int] = [1], to site: UInt16 = 1) throws
    -> LinkShaper<Int>
  {
    var model = LinkModel(delay: .zero)
    model.bandwidth = Self.rate
    let matrix = try LatencyMatrix(sites: ["a", "b", "c"], roundTrip: .milliseconds(80), within: .zero)
    let table = LinkTable(matrix, between: model, within: LinkModel(delay: .zero))
    var shaper = LinkShaper<Int>(seed: 1, reservations: reservations)
    for peer in peers { try shaper.addPeer(peer, from: SiteID(0), to: SiteID(site), in: table, now: .zero) }
    return shaper
  }

  private func send(_ frames: Range<Int>, to peer: Int = 1, by shaper: inout LinkShaper<Int>) {
    for frame in frames { _ = shaper.admit(frame, bytes: Self.frameBytes, for: peer, at: .zero) }
  }

  /// Polls the senders as their timers would, and returns the arrival times of each one's frames, in milliseconds.
  private func arrivals(of senders: [LinkShaper<Int>]) -> [[Int64]] {
    var senders = senders
    var times = senders.map { _ in [Int64]() }
    while let now = senders.map(\.nextDue).min(), now < .distantFuture {
      for place in senders.indices {
        while let frame = senders[place].popDue(at: now) { times[place].append(frame.due.nanoseconds / 1_000_000) }
      }
    }
    return times
  }

  @Test func twoProcessesShareALinkThroughAFile() throws {
    let path = NSTemporaryDirectory() + "eraft-links-\(UUID().uuidString)"
    defer { unlink(path) }
    var senders = try [1, 1, 2].map { try sender(LinkReservations(siteCount: 3, path: path), to: $0) }
    for place in senders.indices { send(0..<3, by: &senders[place]) }
    #expect(arrivals(of: senders) == [[50, 70, 90], [60, 80, 100], [50, 60, 70]])
  }

  @Test func twoConnectionsOfOneProcessShareALink() throws {
    var shaper = try sender(LinkReservations(siteCount: 3, path: nil), peers: [1, 2])
    for peer in [1, 2] { send(0..<2, to: peer, by: &shaper) }
    #expect(arrivals(of: [shaper]) == [[50, 60, 70, 80]])
  }

  /// With per-frame round robin, the follower with smaller batches would lag permanently and the other form the quorum.
  @Test func sendersGetEqualBytesWhateverTheSizeOfTheirFrames() throws {
    let reservations = try LinkReservations(siteCount: 3, path: nil)
    var (large, small) = try (sender(reservations), sender(reservations))
    _ = large.admit(0, bytes: 3 * Self.frameBytes, for: 1, at: .zero)
    send(0..<3, by: &small)
    #expect(arrivals(of: [large, small]) == [[90], [60, 80, 100]])
  }

  @Test func aSenderThatStopsHoldsTheLinkForOneFrame() throws {
    let reservations = try LinkReservations(siteCount: 3, path: nil)
    var (stopped, running) = try (sender(reservations), sender(reservations))
    send(0..<1_000, by: &stopped)
    send(0..<2, by: &running)
    #expect(arrivals(of: [running]) == [[60, 70]])
  }

  @Test func queuedFramesSeeAThrottleLifted() throws {
    var shaper = try sender(LinkReservations(siteCount: 3, path: nil))
    send(0..<3, by: &shaper)
    try shaper.set(LinkUpdate(peer: NodeID(1), delay: .milliseconds(40)), at: time(5))
    #expect(arrivals(of: [shaper]) == [[50, 50, 50]])
  }

  @Test func aFileThatCannotBeCreatedIsAnError() {
    #expect(throws: (any Error).self) { try LinkReservations(siteCount: 2, path: "/dev/null/links") }
  }

  @Test func aNICSendsAtItsRateAndUrgentFramesFirst() {
    var nic = EgressLimiter<String>(rate: Self.rate)
    for name in ["a", "b", "heartbeat"] {
      nic.append(name, bytes: Self.frameBytes, connection: 1, isUrgent: name == "heartbeat", at: .zero)
      let early = nic.popDeparting(at: .zero)
      #expect(early == nil)
    }
    let mayBypass = nic.bypass(bytes: 1, at: .zero)
    #expect(!mayBypass && nic.nextDeparture == time(10))
    // Polling late costs no capacity.
    var left: [(payload: String, departure: Instant)] = []
    while let frame = nic.popDeparting(at: time(500)) { left.append(frame) }
    #expect(left.map(\.payload) == ["a", "heartbeat", "b"])
    #expect(left.map(\.departure) == [time(10), time(20), time(30)])
  }

  @Test func anIdleNICAllowsABurstOfOneMillisecond() {
    var nic = EgressLimiter<String>(rate: Self.rate)
    let admitted = (0..<10).count { _ in nic.bypass(bytes: 27, at: time(7)) }
    #expect(admitted == 5)
  }
}
