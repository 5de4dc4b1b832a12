import Raft
import Testing

@testable import RaftNetworkModel

struct LinkFaultTests {
  private static func makeNetwork() throws -> Network {
    try Network(LinkTable(LatencyMatrix(sites: ["a", "b"], roundTrip: .milliseconds(100), within: .zero)), seed: 1)
  }

  private static func changes(_ effects: LinkEffect...) -> [LinkChange] {
    effects.map { LinkChange(.from([a], to: [b]), $0) }
  }

  @Test func aShortFaultLeavesALongerOneInForce() throws {
    var network = try Self.makeNetwork()
    let configured = network.link(from: a, to: b)
    let long = try network.beginLinkFault(Self.changes(.setDelay(.milliseconds(350))), at: .zero)
    let short = try network.beginLinkFault(Self.changes(.setLoss(0.001)), at: .zero)
    #expect(network.link(from: a, to: b).delay == .milliseconds(350) && network.link(from: a, to: b).loss == 0.001)
    network.endLinkFault(short, at: .zero)
    #expect(network.link(from: a, to: b).delay == .milliseconds(350) && network.link(from: a, to: b).loss == 0)
    network.endLinkFault(long, at: .zero)
    #expect(network.link(from: a, to: b) == configured)
  }

  @Test(arguments: [(0, 0.2), (1, 0.1)])
  func theNewestFaultWinsUntilItEnds(ended: Int, left: Double) throws {
    var network = try Self.makeNetwork()
    let faults = try [0.1, 0.2].map { try network.beginLinkFault(Self.changes(.setLoss($0)), at: .zero) }
    #expect(network.link(from: a, to: b).loss == 0.2)
    network.endLinkFault(faults[ended], at: .zero)
    #expect(network.link(from: a, to: b).loss == left)
  }

  @Test func anImpossibleFaultChangesNothing() throws {
    var network = try Self.makeNetwork()
    let configured = network.link(from: a, to: b)
    #expect(throws: NetworkError.self) {
      try network.beginLinkFault(Self.changes(.setLoss(0.5), .scaleDelay(10_000)), at: .zero)
    }
    try network.apply(LinkChange(.from([b], to: [a]), .setLoss(0.5)), at: .zero)
    #expect(network.link(from: a, to: b) == configured)
  }
}
