import Raft
import RaftBase
import RaftNetworkModel
import Testing

@testable import RaftNetns

@Suite("Changes while packets are in flight")
struct SwitchChangeTests {
  @Test func aPartitionDropsNewAndDuePackets() throws {
    let tested = try TestedSwitch()
    tested.send(1, 2, at: .zero)
    tested.send(2, 1, at: .zero)
    try tested.follow(TestedSwitch.cut(10, 11), at: .milliseconds(5))
    #expect(tested.send(1, 2, at: .milliseconds(6)) == .cut)
    #expect(tested.send(1, 3, at: .milliseconds(6)) == .due(.milliseconds(26)), "a cut is between two")
    let departures = tested.departures(at: .milliseconds(26))
    #expect(departures.map(\.packet) == [1, 2, 4])
    #expect(departures.map(\.passes) == [false, true, true], "the way back is open")
    #expect(tested.counters(1, 2).cut == 2)
    #expect(tested.counters(1, 2).sent == 0)
  }

  @Test func aPacketDueAfterAPartitionHealsIsDelivered() throws {
    let tested = try TestedSwitch()
    tested.send(1, 2, at: .zero)
    try tested.follow(TestedSwitch.cut(10, 11), at: .milliseconds(5))
    try tested.follow(TestedSwitch.join(10, 11), at: .milliseconds(10))
    #expect(tested.departures(at: .milliseconds(20)).map(\.passes) == [true])
    #expect(tested.send(1, 2, at: .milliseconds(21)) == .due(.milliseconds(41)))
  }

  @Test func aPartitionAppliesToAnyHostWithTheEndpoint() throws {
    let tested = try TestedSwitch()
    try tested.follow(TestedSwitch.cut(10, 50))
    #expect(tested.send(1, 2, at: .zero) == .due(.milliseconds(20)))
    try tested.follow(.host(SwitchHost(number: 700, endpoint: EndpointID(50), site: SiteID(1), name: "late")))
    #expect(tested.send(1, 700, at: .zero) == .cut)
    #expect(tested.send(2, 700, at: .zero) == .due(.milliseconds(20)))
    try tested.follow(.host(SwitchHost(number: 700, endpoint: EndpointID(51), site: SiteID(1), name: "later")))
    #expect(tested.send(1, 700, at: .zero) == .due(.milliseconds(20)))
  }

  @Test func aDelayChangeAppliesToLaterPackets() throws {
    let tested = try TestedSwitch()
    let change = SwitchCommand.link(from: SiteID(0), to: SiteID(1), LinkModel(delay: .milliseconds(5)))
    tested.send(1, 2, at: .zero)
    try tested.follow(change, at: .milliseconds(1))
    #expect(tested.send(1, 2, at: .milliseconds(1)) == .due(.milliseconds(20)), "it may not overtake the first")
    #expect(tested.departures(at: .milliseconds(20)).map(\.packet) == [1, 2])
    #expect(tested.send(1, 2, at: .milliseconds(20)) == .due(.milliseconds(25)))
  }

  @Test func everyValueOfALinkCanChange() throws {
    let tested = try TestedSwitch()
    var model = LinkModel(delay: .milliseconds(1))
    model.loss = 1
    try tested.follow(.link(from: SiteID(0), to: SiteID(1), model))
    #expect(tested.send(1, 2, at: .zero) == .lost)
    model.loss = 0
    model.bandwidth = Bandwidth(bitsPerSecond: 12_000_000)
    model.queueLimit = 1_500
    try tested.follow(.link(from: SiteID(0), to: SiteID(1), model))
    #expect(tested.send(1, 2, bytes: 1_500, at: .zero) == .due(.milliseconds(2)))
    #expect(tested.send(1, 2, bytes: 1_500, at: .zero) == .overflowed)
    model.bandwidth = nil
    model.duplication = 1
    model.ordering = .unordered
    try tested.follow(.link(from: SiteID(0), to: SiteID(1), model))
    #expect(tested.send(1, 2, at: .milliseconds(9)) == .dueTwice(.milliseconds(10), .milliseconds(10)))
    model.duplication = 0
    model.routes = RouteClasses([RouteClass(factor: 3, extra: .milliseconds(4), hold: .seconds(1))])
    try tested.follow(.link(from: SiteID(0), to: SiteID(1), model))
    #expect(tested.send(1, 2, at: .milliseconds(20)) == .due(.milliseconds(27)))
  }

  @Test func manyHostsCanBeAdded() throws {
    let tested = try TestedSwitch(hosts: 2)
    tested.send(1, 2, at: .zero)
    for number in 3...300 {
      let host = SwitchHost(number: number, endpoint: EndpointID(UInt32(number)), site: SiteID(1), name: "more")
      try tested.follow(.host(host))
      tested.send(number, 1, at: .zero)
    }
    let departures = tested.departures(at: .milliseconds(20))
    #expect(departures.count == 299)
    #expect(departures.first?.host == 2)
    #expect(tested.area.traffic.map(\.from) == Array(1...300).filter { $0 != 2 })
  }

  @Test func nothingIsForwardedBeforeGo() throws {
    var area = WideAreaSwitch(seed: 1)
    #expect(throws: SwitchCommandError.noHosts) { try area.follow(.go, at: .zero) }
    for number in 1...2 {
      let site = SiteID(UInt16(number))
      try area.follow(
        .host(SwitchHost(number: number, endpoint: EndpointID(0), site: site, name: "a")), at: .zero)
    }
    let fate = area.admit(packet: 1, from: 1, to: 2, bytes: 1, at: .zero)
    #expect(fate == .strange)
    #expect(throws: SwitchCommandError.missingLink(from: SiteID(1), to: SiteID(2))) {
      try area.follow(.go, at: .zero)
    }
    for (from, to) in [(1, 2), (2, 1)] as [(UInt16, UInt16)] {
      try area.follow(.link(from: SiteID(from), to: SiteID(to), LinkModel(delay: .zero)), at: .zero)
    }
    try area.follow(.go, at: .zero)
    #expect(area.isForwarding)
    #expect(throws: SwitchCommandError.goesAlready) { try area.follow(.go, at: .zero) }
  }

  @Test func invalidCommandsAreRejectedAndChangeNothing() throws {
    let tested = try TestedSwitch()
    let lateSite = SwitchCommand.link(from: SiteID(0), to: SiteID(3), LinkModel(delay: .zero))
    #expect(throws: SwitchCommandError.lateSite(SiteID(3))) { try tested.follow(lateSite) }
    let stranger = SwitchHost(number: 1, endpoint: EndpointID(10), site: SiteID(3), name: "a")
    #expect(throws: SwitchCommandError.lateSite(SiteID(3))) { try tested.follow(.host(stranger)) }
    let odd = SwitchHost(number: 65_535, endpoint: EndpointID(10), site: SiteID(0), name: "a")
    #expect(throws: SwitchCommandError.impossibleHost(65_535)) { try tested.follow(.host(odd)) }
    let impossible = SwitchCommand.link(from: SiteID(0), to: SiteID(1), LinkModel(delay: .seconds(61)))
    #expect(throws: SwitchCommandError.self) { try tested.follow(impossible) }
    #expect(tested.send(1, 2, at: .zero) == .due(.milliseconds(20)))
  }
}
