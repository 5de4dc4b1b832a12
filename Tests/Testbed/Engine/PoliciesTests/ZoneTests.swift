import Raft
import RaftBase
import RaftNetworkModel
import Testing

@testable import RaftPolicies

@Suite struct ZoneTests {
  /// The sample with every offer in two zones. The second costs 1 micro-USD more.
  private func zoned(_ sample: Sample) -> Observation {
    var observation = sample.observation
    observation.offers = observation.offers.flatMap { offer in
      ["x", "y"].enumerated().map { place, letter in
        var offer = offer
        offer.placement.zone = observation.name(of: offer.placement.site) + letter
        offer.price.nanoUSDPerHour += Int64(place) * 1_000
        return offer
      }
    }
    return observation
  }

  private func hire(zone: String, in observation: Observation) throws(ActionDecodingError) -> [ProposedAction] {
    let line = #"[{"action":"hire","role":"observer","site":"b","instance":"c5.large","market":"spot","reason":"r""#
    return try ActionJSON.decode(Array("\(line)\(zone)}]".utf8), in: observation)
  }

  @Test func anActionMayNameAZoneOfItsSite() throws {
    let observation = zoned(Sample())
    var placement = Placement(site: SiteID(1), instance: "c5.large", market: .spot)
    for zone in ["", #","zone":null"#] {
      #expect(try hire(zone: zone, in: observation).map(\.action) == [.hire(.observer, group: .first, at: placement)])
    }
    let anywhere = try #require(observation.offer(for: placement))
    placement.zone = "by"
    #expect(anywhere.price == observation.offer(for: placement)?.price, "budgets count the dearest zone")
    let named = try hire(zone: #","zone":"by""#, in: observation)
    #expect(named.map(\.action) == [.hire(.observer, group: .first, at: placement)])
    #expect(try ActionJSON.decode(ActionJSON.encode(named, in: observation), in: observation) == named)
    #expect(throws: ActionDecodingError.self) { try hire(zone: #","zone":"ax""#, in: observation) }
    #expect(throws: ActionDecodingError.self) { try hire(zone: #","zone":"by""#, in: Sample().observation) }
  }

  @Test func spotDiversifiedSpreadsOverZones() {
    var sample = Sample()
    sample.reads = [0, 30_000, 0]
    var policy = SpotDiversifiedPolicy(.init(usesOnDemand: false, keepsSecretaries: false, step: 2))
    let zones = policy.decide(zoned(sample)).map { proposal -> String? in
      if case .hire(_, _, let placement) = proposal.action { placement.zone } else { nil }
    }
    #expect(zones == ["bx", "by"])
  }

  @Test func aRebalanceRecommendationIsVisibleAndStaticReplacesTheNode() throws {
    var sample = Sample()
    let node = sample.add(.observer, at: 1)
    let placement = try #require(sample.observation.node(node)).placement
    var policy = StaticPolicy(.init(fleet: [.init(role: .observer, placement: placement, count: 1)]))
    sample.change(node) { $0.placement.zone = "bx" }
    #expect(policy.decide(sample.observation).isEmpty)
    sample.change(node) { $0.rebalanceAt = .zero + .seconds(90) }
    #expect(policy.decide(sample.observation).map(\.action) == [.hire(.observer, group: .first, at: placement)])
    let line = String(decoding: ObservationJSON.encode(sample.observation), as: UTF8.self)
    #expect(line.contains(#""rebalance_at_seconds":90"#) && line.contains(#""zone":"bx""#))
  }
}
