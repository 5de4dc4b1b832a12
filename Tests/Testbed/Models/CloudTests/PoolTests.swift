import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import Testing

/// Random events belong to pools: users that behave differently face the same ones, and lifetimes keep their distribution.
@Suite struct PoolTests {
  private static let memoryless = RevocationModel(.rule(ExponentialLifetime(mean: .hours(1))))

  private static func pool(
    _ zone: String, site: UInt16 = 0, _ model: RevocationModel = memoryless, notice: NoticeRule = .none,
    capacity: Int? = nil
  ) -> MarketSettings {
    MarketSettings(
      id: MarketID(site: SiteID(site), zone: zone, type: "c5.large"), siteName: String(zone.dropLast()),
      onDemand: .microUSD(85_000), spot: .constant(.microUSD(30_000)), revocation: model, notice: notice,
      capacity: capacity)
  }

  /// Keeps `size` instances in the pool `name`, replacing each at its notice or else at its kill; `meddle` is called every
  /// ten minutes. Returns the events of that pool.
  private static func keep(
    _ size: Int, in name: String, _ markets: inout SpotMarkets, hours: Double,
    meddle: (inout SpotMarkets, inout [InstanceID]) throws -> Void = { _, _ in }
  ) throws -> [MarketEvent] {
    let id = try #require(markets.settings.first { $0.name == name }).id
    var (fleet, events) = ([InstanceID](), [MarketEvent]())
    var tick = Instant.at(600)
    while markets.now < .zero + .hours(hours) {
      while fleet.count < size { fleet.append(try markets.request(.spot, from: id)) }
      for event in markets.advance(to: min(tick, markets.nextEvent ?? tick))
      where markets.instances[event.instance.slot].market == id {
        events.append(event)
        if event.isNotice || event.isKill { fleet.removeAll { $0 == event.instance } }
      }
      guard markets.now == tick else { continue }
      try meddle(&markets, &fleet)
      tick = tick + .seconds(600)
    }
    return events
  }

  @Test("Revocation times do not depend on other pools, their order, the order of requests, or churn")
  func sameRevocations() throws {
    let shocks = CorrelatedShocks(pool: Shock(interval: .hours(5)), instance: .hours(4))
    let model = RevocationModel(Self.memoryless.base, shocks: shocks)
    var calm = try SpotMarkets([Self.pool("east-a", model)], random: RandomSource(seed: 3))
    let expected = try Self.keep(3, in: "c5.large@east-a", &calm, hours: 40).filter(\.isKill)
    let others = [Self.pool("west-a", model), Self.pool("east-b", site: 1, model)]
    var busy = try SpotMarkets(others + [Self.pool("east-a", site: 1, model)], random: RandomSource(seed: 3))
    let found = try Self.keep(3, in: "c5.large@east-a", &busy, hours: 40) { markets, fleet in
      for other in others { _ = try markets.request(.spot, from: other.id) }
      markets.end(fleet.removeFirst(), by: .user)
    }.filter(\.isKill)
    #expect(expected.count > 100)
    #expect(found.map(\.at) == expected.map(\.at) && found.map(\.kind) == expected.map(\.kind))
  }

  @Test("A larger fleet faces the revocations of a smaller one, and another zone or seed faces others")
  func nestedFleets() throws {
    func kills(_ size: Int, _ zone: String = "east-a", seed: UInt64 = 4) throws -> Set<Instant> {
      var markets = try SpotMarkets([Self.pool(zone)], random: RandomSource(seed: seed))
      return Set(try Self.keep(size, in: "c5.large@\(zone)", &markets, hours: 40).filter(\.isKill).map(\.at))
    }
    let small = try kills(2)
    #expect(small.count > 50)
    #expect(try small.isStrictSubset(of: kills(5)))
    #expect(try small.isDisjoint(with: kills(2, "east-b")) && small.isDisjoint(with: kills(2, seed: 5)))
  }

  @Test("Droughts begin and end at the same times, whatever runs in the pool")
  func sameShortages() throws {
    let shock = Shock(interval: .hours(2), drought: .hours(1))
    let model = RevocationModel(.none, shocks: CorrelatedShocks(region: shock, pool: shock))
    func refusals(requests: Int, _ pools: [MarketSettings]) throws -> [Instant] {
      var markets = try SpotMarkets(pools, random: RandomSource(seed: 6))
      let id = try #require(pools.last).id
      return try (0..<200).map { Instant.at(Double($0) * 600) }.filter { instant in
        _ = markets.advance(to: instant)
        for _ in 0..<requests { _ = try markets.request(.spot, from: id) }
        return markets.advance(to: instant).contains { $0.kind == .refused(.afterShock) }
      }
    }
    let few = try refusals(requests: 1, [Self.pool("east-a", model)])
    #expect((40..<180).contains(few.count))
    #expect(try few == refusals(requests: 4, [Self.pool("west-a", model), Self.pool("east-a", site: 1, model)]))
  }

  /// The notice is as long as a typical life, so a replacement that saw the same events again would show clearly.
  @Test(
    "Lifetimes keep their distribution when instances are replaced at the notice and change slots",
    arguments: ["weibull-aws-r5-2023", "lognormal-aws-p3-2023", "exponential-aws-p3-2023", "bathtub-gcp-2019"])
  func distribution(_ preset: String) throws {
    let model = try #require(RevocationPresets.named(preset)?.model)
    let notice = NoticeRule(notice: .init(lead: .seconds(1_200)))
    var markets = try SpotMarkets(
      [Self.pool("east-a", RevocationModel(model), notice: notice)], random: RandomSource(seed: 7))
    let id = markets.settings[0].id
    try markets.fill(4)
    while let next = markets.nextEvent {
      for event in markets.advance(to: next) where event.isNotice && markets.instances.count < 3_000 {
        _ = try markets.request(.spot, from: id)
      }
    }
    let lengths = markets.lives.map(\.length)
    #expect(lengths.count == 3_000)
    #expect(kolmogorovDistance(lengths, try #require(model.lifetime).cumulative) < criticalDistance(3_000))
  }

  @Test("A request without a zone goes to the emptiest zone that has capacity")
  func zonesAndCapacity() throws {
    var markets = try SpotMarkets(
      [Self.pool("east-a", .none, capacity: 1), Self.pool("east-b", .none, capacity: 3)], random: RandomSource(seed: 1))
    let anywhere = MarketID(site: SiteID(0), type: "c5.large")
    var peers: [InstanceID] = []
    for _ in 0..<5 { peers.append(try markets.request(.spot, from: anywhere, peers: peers)) }
    let onDemand = try markets.request(.onDemand, from: markets.settings[0].id)
    #expect(markets.instances.prefix(4).map(\.market.zone) == ["east-a", "east-b", "east-b", "east-b"])
    let refused = markets.advance(to: .at(1)).filter { $0.kind == .refused(.noCapacity) }
    #expect(refused.map(\.instance) == [peers[4]])
    #expect(markets.instances[onDemand.slot].phase.isAlive)
  }
}
