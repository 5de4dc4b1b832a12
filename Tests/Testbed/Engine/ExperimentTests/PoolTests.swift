import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import Testing

@testable import RaftExperiment

@Suite("Zones, pools and their prices in specs")
struct PoolTests {
  private func load(
    _ keys: String, sites: [String] = ["us-east-1", "us-west-2"]
  ) throws(SpecError) -> LoadedSpec {
    try SpecLoader.parse(
      """
      name: pools
      system: geo-raft
      duration: 100h
      sites: [\(sites.joined(separator: ", "))]
      group: {voters: {\(sites[0]): 3}}
      workload: [{rate: 100/s}]
      \(keys)
      """)
  }

  private func problems(_ keys: String) -> [String] {
    do throws(SpecError) {
      return try load(keys).warnings.map { "\($0.key): \($0.message)" }
    } catch { return error.problems.map { "\($0.key): \($0.message)" } }
  }

  private func name(_ pool: PoolPlan) -> String { "\(pool.id.type)@\(pool.id.zone ?? pool.site)" }

  @Test("without zones, each site has one pool of the fleet's type at the catalog's mean")
  func implicitPools() throws {
    let spec = try load("").spec
    #expect(spec.pools.filter(\.isListed).map(name) == ["c5.large@us-east-1", "c5.large@us-west-2"])
    #expect(try spec.spotPrices(of: spec.pools[0]) == .constant(.microUSD(36_020)))
  }

  @Test("items of spot.pools add types and override prices, revocations and capacity, the later ones last")
  func overrides() throws {
    let spec = try load(
      """
      zones: {us-east-1: 2, us-west-2: [usw2-az1]}
      spot:
        capacity: 9
        shocks: {instance: 5h}
        pools:
          - {site: us-east-1, instance: r5.large, capacity: 4}
          - {zone: us-east-1b, capacity: 1, price: {model: recorded, steps: [[0s, 0.5]]}, revocation: {model: exponential, mean: 1h}}
          - {zone: usw2-az1, revocation: {model: correlated, base: {model: none}, shocks: {instance: 1h}}}
      """
    ).spec
    #expect(try SpecLoader.parse(spec.canonicalYAML).spec == spec)
    let pools = spec.pools.filter(\.isListed)
    #expect(
      pools.map(name) == [
        "c5.large@us-east-1a", "r5.large@us-east-1a", "c5.large@us-east-1b", "r5.large@us-east-1b", "c5.large@usw2-az1",
      ])
    #expect(pools.map(\.capacity) == [9, 4, 1, 1, 9])
    #expect(pools.map(\.revocation.shocks?.instance) == [5, 5, 5, 5, 1].map { .hours($0) })
    #expect(spec.revocation(at: "us-east-1", by: pools[2].revocation).base.kind == ExponentialLifetime.kind)
    #expect(try spec.spotPrices(of: pools[2]) == .constant(.microUSD(500_000)))
    // The catalog has 32,900 to 37,800 around a mean of 36,020.
    #expect(try spec.spotPrices(of: pools[0]) == .constant(.microUSD(34_240)))
  }

  @Test("generated prices belong to the pool, not to its position in the spec")
  func generatedPrices() throws {
    func prices(_ sites: [String], _ pool: String) throws -> PriceSeries {
      let spec = try load("zones: 2\nspot: {price: {model: generated, usd_per_hour: 1}}", sites: sites).spec
      return try spec.spotPrices(of: try #require(spec.pools.first { name($0) == pool }))
    }
    let alone = try prices(["us-east-1"], "c5.large@us-east-1a")
    #expect(try alone == prices(["us-west-2", "us-east-1"], "c5.large@us-east-1a"))
    #expect(try alone != prices(["us-east-1"], "c5.large@us-east-1b"))
  }

  @Test("the provider follows from the region unless the spec names one")
  func provider() throws {
    func rule(_ keys: String) throws -> BillingRule {
      try load("links: {matrix: gcp-2020-06}\n\(keys)", sites: ["us-east1"]).spec.billingRule(at: SiteID(0))
    }
    #expect(try rule("") == .gcp && rule("costs: {provider: aws}") == .aws)
    #expect(try load("").spec.billingRule(at: SiteID(0)) == .aws)
  }

  @Test("every built-in region can be billed, with a warning where its prices are estimates")
  func estimates() throws {
    for table in LatencyTable.builtIn {
      for site in table.sites {
        let loaded = try load("links: {matrix: \(table.name)}", sites: [site])
        let isListed = InstanceCatalog.c5Large.price(in: site) != nil
        #expect(loaded.spec.spotSource(of: loaded.spec.pools[0]) == (isListed ? .catalog : .estimate))
        #expect(loaded.warnings.contains { $0.message.contains("estimated as") } != isListed, "\(site)")
      }
    }
  }

  @Test("invalid zones and selectors are rejected")
  func errors() {
    #expect(
      problems("zones: [a, b]") == [
        "zones: found the name a a second time, expected a name of its own for each zone and site"
      ])
    #expect(problems("zones: {us-east-2: 2}").first?.hasPrefix("zones.us-east-2: found the site") == true)
    #expect(problems("zones: 0") == ["zones: found 0, expected a whole number from 1 to 26"])
    #expect(
      problems("spot: {pools: [{zone: us-east-1a}]}") == [
        "spot.pools[0].zone: found us-east-1a, expected a zone that `zones` lists"
      ])
    #expect(
      problems("spot: {pools: [{price: {model: recorded, steps: {us-east-1: [[0s, 1]]}}}]}").first?
        .hasPrefix("spot.pools[0].price: found no price for us-west-2") == true)
  }
}
