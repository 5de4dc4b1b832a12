import Glibc
import Raft
import RaftBase
import RaftNetworkModel
import Testing

@testable import RaftNetns

private let isAllowed = NamespaceNetwork.refusal() == nil

@Suite("A switch between the kernels of hosts", .enabled(if: isAllowed, "this process may not make network namespaces"))
struct RunningSwitchTests {
  /// Hosts 1, 2 ... at the sites 0, 1 ... with the endpoints of the same numbers, all links alike.
  static func start(_ network: NamespaceNetwork, hosts: Int, _ model: LinkModel) throws -> RunningSwitch {
    let numbers = try network.addHosts(hosts)
    let running = try network.run(in: .wideArea) { () throws(SwitchError) in try RunningSwitch(seed: 1) }
    var orders: [SwitchCommand] = []
    for number in numbers {
      let site = UInt16(number - 1)
      orders.append(
        .host(SwitchHost(number: number, endpoint: EndpointID(UInt32(site)), site: SiteID(site), name: "h\(number)")))
      for other in 0..<UInt16(hosts) { orders.append(.link(from: SiteID(site), to: SiteID(other), model)) }
    }
    let reports = running.follow(orders + [.go])
    guard case .ready = reports.first, reports.count == 1 else {
      throw SwitchError.noResource("the switch reported \(reports)")
    }
    return running
  }

  static func counters(_ running: RunningSwitch, _ from: Int, _ to: Int) -> PairCounters {
    for case .link(from, to, let counters) in running.follow([.count]) { return counters }
    return PairCounters()
  }

  @Test func aConnectionTakesOneRoundTrip() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    let running = try Self.start(network, hosts: 2, LinkModel(delay: .milliseconds(15)))
    let listener = HostSocket(network, host: 2, SOCK_STREAM)
    let began = MonotonicClock.now
    let client = try #require(HostSocket(network, from: 1, to: 2, waitingMilliseconds: 10_000))
    let took = MonotonicClock.now - began
    // However busy the machine is, nothing is faster than the links, and one packet went in each direction.
    #expect(took >= .milliseconds(30) - Forwarder.handover * 2)
    #expect(Self.counters(running, 2, 1).sent == 1)
    print("a connection over 2 x 15 ms took \(took)")
    withExtendedLifetime((listener, client)) {}
  }

  @Test func datagramsArriveIntactAndInOrder() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    let running = try Self.start(network, hosts: 3, LinkModel(delay: .milliseconds(1)))
    let sockets = (1...3).map { HostSocket(network, host: $0, SOCK_DGRAM) }
    let sizes = [0, 1, 17, 1_000, 1_472]
    for (place, size) in sizes.enumerated() { sockets[0].send([UInt8](repeating: UInt8(place), count: size), to: 3) }
    for (place, size) in sizes.enumerated() {
      #expect(sockets[2].receive(waitingMilliseconds: 10_000) == [UInt8](repeating: UInt8(place), count: size))
    }
    #expect(sockets[1].receive(waitingMilliseconds: 0) == nil)
    let counters = Self.counters(running, 1, 3)
    #expect(counters.received == 5 && counters.sent == 5)
    #expect(counters.bytes == UInt64(sizes.reduce(0, +) + 5 * 28), "bytes count from the IP header on")
  }

  @Test func aPartitionDropsSilentlyAndHeals() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    let running = try Self.start(network, hosts: 2, LinkModel(delay: .milliseconds(1)))
    let sockets = (1...2).map { HostSocket(network, host: $0, SOCK_DGRAM) }
    let cut = SwitchCommand.cut(from: EndpointID(0), to: EndpointID(1))
    #expect(running.follow([cut]) == [])
    for _ in 0..<20 { #expect(sockets[0].send([1], to: 2), "a sender is told nothing") }
    sockets[1].send([2], to: 1)
    #expect(sockets[0].receive(waitingMilliseconds: 10_000) == [2], "the way back is open")
    #expect(running.follow([.join(from: EndpointID(0), to: EndpointID(1))]) == [])
    sockets[0].send([3], to: 2)
    #expect(sockets[1].receive(waitingMilliseconds: 10_000) == [3], "nothing that was cut comes later")
    #expect(Self.counters(running, 1, 2).cut == 20)
  }

  @Test func withoutTheSwitchPacketsAreDroppedSilently() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    var running: RunningSwitch? = try Self.start(network, hosts: 2, LinkModel(delay: .milliseconds(1)))
    let sockets = (1...2).map { HostSocket(network, host: $0, SOCK_DGRAM) }
    sockets[0].send([1], to: 2)
    #expect(sockets[1].receive(waitingMilliseconds: 10_000) == [1])
    #expect(running != nil)
    running = nil
    #expect(sockets[0].send([2], to: 2))
    #expect(sockets[1].receive(waitingMilliseconds: 100) == nil)
    #expect(HostSocket(network, from: 1, to: 2, waitingMilliseconds: 100) == nil)
  }

  @Test func anUnknownHostIsRejected() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    let running = try Self.start(network, hosts: 1, LinkModel(delay: .zero))
    let stranger = SwitchHost(number: 7, endpoint: EndpointID(7), site: SiteID(0), name: "stranger")
    #expect(
      running.follow([.host(stranger), .go]) == [
        .refused("there is no interface n7 here"), .refused("the switch forwards already"),
      ])
  }
}
