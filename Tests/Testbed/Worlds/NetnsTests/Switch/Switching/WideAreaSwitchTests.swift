import Raft
import RaftBase
import RaftNetworkModel
import Testing

@testable import RaftNetns

/// Wraps a switch in a class, because the testing macros do not accept mutating calls.
final class TestedSwitch {
  private(set) var area: WideAreaSwitch
  private var packets: UInt32 = 0

  /// Hosts 1, 2 ... are at sites 0, 1 ... and have endpoints 10, 11 ...; all links are identical.
  init(hosts: Int = 3, seed: UInt64 = 1, _ edit: (inout LinkModel) -> Void = { _ in }) throws {
    area = WideAreaSwitch(seed: seed)
    var model = LinkModel(delay: .milliseconds(20))
    edit(&model)
    for site in 0..<UInt16(hosts) {
      try follow(
        .host(
          SwitchHost(
            number: Int(site) + 1, endpoint: EndpointID(10 + UInt32(site)), site: SiteID(site), name: "h\(site)")))
      for other in 0..<UInt16(hosts) { try follow(.link(from: SiteID(site), to: SiteID(other), model)) }
    }
    try follow(.go)
  }

  func follow(_ order: SwitchCommand, at now: Instant = .zero) throws(SwitchCommandError) {
    try area.follow(order, at: now)
  }

  /// Sends a packet with the next number and returns the forwarding decision.
  @discardableResult
  func send(_ from: Int, _ to: Int, bytes: Int = 100, at now: Instant) -> ForwardingDecision {
    packets += 1
    return area.admit(packet: packets, from: from, to: to, bytes: bytes, at: now)
  }

  /// All packets that are due by then, in the order in which they leave.
  func departures(at now: Instant) -> [Departure] {
    var departures: [Departure] = []
    while let departure = area.release(by: now, at: now) { departures.append(departure) }
    return departures
  }

  /// The next packet, if it is due.
  func release(at now: Instant) -> Departure? { area.release(by: now, at: now) }

  func counters(_ from: Int, _ to: Int) -> PairCounters {
    area.traffic.first { $0.from == from && $0.to == to }?.counters ?? PairCounters()
  }

  static func cut(_ from: UInt32, _ to: UInt32) -> SwitchCommand { .cut(from: EndpointID(from), to: EndpointID(to)) }
  static func join(_ from: UInt32, _ to: UInt32) -> SwitchCommand { .join(from: EndpointID(from), to: EndpointID(to)) }
}

extension Instant {
  static func milliseconds(_ count: Int64) -> Instant { .zero + .milliseconds(count) }
}

@Suite("What links do to packets")
struct WideAreaSwitchTests {
  @Test func aPacketIsDueAfterTheDelayToTheNanosecond() throws {
    let tested = try TestedSwitch { $0.delay = .nanoseconds(12_345_678) }
    let sent = Instant(nanoseconds: 1_000_000_007)
    #expect(tested.send(1, 2, at: sent) == .due(sent + .nanoseconds(12_345_678)))
    #expect(tested.area.nextDue == sent + .nanoseconds(12_345_678))
    #expect(tested.departures(at: sent + .nanoseconds(12_345_677)) == [])
    let departure = Departure(packet: 1, host: 2, due: sent + .nanoseconds(12_345_678), passes: true, isLast: true)
    #expect(tested.departures(at: sent + .nanoseconds(12_345_678)) == [departure])
    #expect(tested.area.nextDue == .distantFuture)
  }

  @Test func eachDirectionIsASeparateLink() throws {
    let tested = try TestedSwitch()
    try tested.follow(.link(from: SiteID(0), to: SiteID(1), LinkModel(delay: .milliseconds(7))))
    #expect(tested.send(1, 2, at: .zero) == .due(.milliseconds(7)))
    #expect(tested.send(2, 1, at: .zero) == .due(.milliseconds(20)))
  }

  @Test(arguments: [
    Jitter.normal(deviation: .milliseconds(5)), .gamma(shape: 0.5, scale: .milliseconds(9)),
    .pareto(shape: 2, scale: .milliseconds(3)), .lognormal(median: .milliseconds(2), sigma: 1),
  ])
  func anOrderedLinkLetsNothingOvertake(jitter: Jitter) throws {
    let tested = try TestedSwitch { $0.jitter = jitter }
    for packet in 0..<2_000 { tested.send(1, 2, at: Instant(nanoseconds: Int64(packet) * 100_000)) }
    let departures = tested.departures(at: .distantFuture)
    #expect(departures.map(\.packet) == Array(1...2_000))
    #expect(
      departures.allSatisfy { $0.due >= Instant(nanoseconds: Int64($0.packet - 1) * 100_000) + .milliseconds(20) })
  }

  @Test func anUnorderedLinkLetsPacketsOvertake() throws {
    let tested = try TestedSwitch {
      $0.jitter = .normal(deviation: .milliseconds(5))
      $0.ordering = .unordered
    }
    for packet in 0..<200 { tested.send(1, 2, at: Instant(nanoseconds: Int64(packet) * 100_000)) }
    let departures = tested.departures(at: .distantFuture)
    #expect(departures.map(\.packet) != Array(1...200))
    #expect(departures.map(\.packet).sorted() == Array(1...200))
    #expect(departures.map(\.due) == departures.map(\.due).sorted())
  }

  @Test func packetsOfOneInstantKeepTheirOrder() throws {
    let tested = try TestedSwitch()
    for packet in 0..<1_000 { tested.send(1 + packet % 2, 3, at: .zero) }
    #expect(tested.departures(at: .milliseconds(20)).map(\.packet) == Array(1...1_000))
  }

  @Test(arguments: [Ordering.ordered, .unordered])
  func lossMatchesTheConfiguredRate(ordering: Ordering) throws {
    let tested = try TestedSwitch(seed: 7) {
      $0.loss = 0.01
      $0.ordering = ordering
    }
    let count = 60_000
    var lost = 0
    for packet in 0..<count where tested.send(1, 2, at: Instant(nanoseconds: Int64(packet) * 1_000)) == .lost {
      lost += 1
    }
    // Four standard deviations of a binomial draw.
    let deviation = (Double(count) * 0.01 * 0.99).squareRoot()
    #expect(abs(Double(lost) - 600) < 4 * deviation)
    #expect(tested.counters(1, 2).lost == UInt64(lost))
    #expect(tested.departures(at: .distantFuture).count == count - lost)
  }

  @Test func theSeedDeterminesWhichPacketsAreLost() throws {
    func losses(_ seed: UInt64) throws -> [Bool] {
      let tested = try TestedSwitch(seed: seed) { $0.loss = 0.5 }
      return (0..<64).map { _ in tested.send(1, 2, at: .zero) == .lost }
    }
    #expect(try losses(3) == losses(3))
    #expect(try losses(3) != losses(4))
  }

  @Test func aLinkSerializesPackets() throws {
    // 1500 bytes at 12 Mbit/s take a millisecond.
    let tested = try TestedSwitch { $0.bandwidth = Bandwidth(bitsPerSecond: 12_000_000) }
    for place in 1...10 {
      #expect(tested.send(1, 2, bytes: 1_500, at: .zero) == .due(.milliseconds(20 + Int64(place))))
    }
    #expect(tested.send(1, 2, bytes: 1_500, at: .milliseconds(100)) == .due(.milliseconds(121)), "an idle line is free")
  }

  @Test(arguments: [Ordering.ordered, .unordered])
  func aFullQueueDropsNewPackets(ordering: Ordering) throws {
    let tested = try TestedSwitch {
      $0.bandwidth = Bandwidth(bitsPerSecond: 12_000_000)
      $0.queueLimit = 4_500
      $0.ordering = ordering
      $0.loss = 1e-12
    }
    let fates = (0..<5).map { _ in tested.send(1, 2, bytes: 1_500, at: .zero) }
    #expect(fates == (1...3).map { .due(.milliseconds(20 + $0)) } + [.overflowed, .overflowed])
    #expect(tested.send(1, 2, bytes: 1_500, at: .milliseconds(1)) == .due(.milliseconds(24)), "a packet has left")
    #expect(tested.counters(1, 2).overflowed == 2)
    #expect(tested.counters(1, 2).lost == 0)
  }

  @Test func hostsOfASiteShareItsLink() throws {
    let tested = try TestedSwitch { $0.bandwidth = Bandwidth(bitsPerSecond: 12_000_000) }
    try tested.follow(.host(SwitchHost(number: 9, endpoint: EndpointID(19), site: SiteID(0), name: "another")))
    #expect(tested.send(1, 2, bytes: 1_500, at: .zero) == .due(.milliseconds(21)))
    #expect(tested.send(9, 2, bytes: 1_500, at: .zero) == .due(.milliseconds(22)))
  }

  @Test func aDuplicateIsDeliveredTwiceAndOnlyTheSecondCopyIsLast() throws {
    let tested = try TestedSwitch {
      $0.duplication = 1
      $0.jitter = .normal(deviation: .milliseconds(1))
      $0.ordering = .unordered
    }
    guard case .dueTwice(let first, let second) = tested.send(1, 2, at: .zero) else {
      Issue.record("the packet was not duplicated")
      return
    }
    #expect(first <= second)
    let departures = tested.departures(at: .distantFuture)
    #expect(departures.map(\.packet) == [1, 1])
    #expect(departures.map(\.isLast) == [false, true])
    #expect(tested.counters(1, 2).duplicated == 1)
    #expect(tested.counters(1, 2).sent == 2)
  }

  @Test func anOrderedLinkDeliversOnce() throws {
    let tested = try TestedSwitch { $0.duplication = 1 }
    #expect(tested.send(1, 2, at: .zero) == .due(.milliseconds(20)))
  }

  @Test func unroutablePacketsAreCountedAsStrange() throws {
    let tested = try TestedSwitch()
    for (from, to) in [(1, 4), (4, 1), (0, 1), (1, 65_535), (2, 2), (-1, 1)] {
      #expect(tested.send(from, to, at: .zero) == .strange)
    }
    #expect(tested.area.totals.strange == 6)
    #expect(tested.area.totals.received == 0)
  }

  @Test func latenessIsCounted() throws {
    let tested = try TestedSwitch()
    for _ in 0..<3 { tested.send(1, 2, at: .zero) }
    for time in [20, 21, 22] as [Int64] { #expect(tested.release(at: .milliseconds(time)) != nil) }
    #expect(tested.counters(1, 2).late == 1)
    #expect(tested.area.totals.lateness.total == 3)
  }
}
