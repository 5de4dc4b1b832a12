import Raft
import RaftTraces
import Testing

@testable import RaftRecomputation

/// A bill is checked by the rules of its provider.
@Suite struct BillingRuleTests {
  /// Whether the bill of one spot instance, revoked after 1,800 s or ended by its user, passes the check. Its price rises
  /// from 0.036 to 0.36 USD after 600 s. Of 5 GB within the site, `crossZone` gives the bytes between zones and their cost.
  private func passes(
    _ site: String, endedBy: String, billed: Int, cost: String, crossZone: (bytes: Int, cost: String)
  ) throws -> Bool {
    let zone = site == "us-east1" ? "us-east1-a" : "us-east-1a"
    let cells = ["start_s": "0.000000", "end_s": "1800.000000", "site": site, "local_bytes_out": "5000000000"]
    let traffic = TrafficRow.schema.columns.map { cells[$0.name] ?? ($0.name.contains("bytes") ? "0" : "") }
    let run = try TinyRun(
      spec: """
        name: tiny
        system: geo-raft
        duration: 1800s
        sites: [\(site)]
        zones: 2
        costs: {disk: none}
        links: {matrix: \(site == "us-east1" ? "gcp-2020-06" : "aws-2020-06")}
        group: {voters: {\(site): 1}}
        workload: [{rate: 2/s}]
        """, duration: .seconds(1_800),
      files: [
        "membership.csv": MembershipRow.schema.header + "\n",
        "traffic.csv": "\(TrafficRow.schema.header)\n\(traffic.joined(separator: ","))\n",
        "prices.csv": """
        at_s,site,instance,market,price_per_hour_usd,zone,source
        0.000000,\(site),c5.large,spot,0.036000000,\(zone),spec
        600.000000,\(site),c5.large,spot,0.360000000,\(zone),spec

        """,
        "cost.csv": """
        kind,item,role,site,detail,market,start_s,end_s,ended_by,billed_s,bytes,cost_usd,zone,cross_zone_bytes
        instance,o0,observer,\(site),c5.large,spot,0.000000,1800.000000,\(endedBy),\(billed).000000,,\(cost),\(zone),
        transfer,\(site)>\(site),,\(site),\(site),,,,,,5000000000,\(crossZone.cost),,\(crossZone.bytes)

        """,
      ])
    return try run.audit().items.first { $0.file == "cost.csv" }?.finding == .follows
  }

  private let free = (bytes: 0, cost: "0.000000000")

  @Test func awsFixesThePriceForAnHour() throws {
    #expect(try passes("us-east-1", endedBy: "user", billed: 1_800, cost: "0.018000000", crossZone: free))
    #expect(try !passes("us-east-1", endedBy: "user", billed: 1_800, cost: "0.126000000", crossZone: free))
  }

  @Test func googleBillsARevokedInstance() throws {
    #expect(try passes("us-east1", endedBy: "provider", billed: 1_800, cost: "0.126000000", crossZone: free))
    #expect(try !passes("us-east1", endedBy: "provider", billed: 0, cost: "0.000000000", crossZone: free))
  }

  @Test func aGigabyteHasTwoToTheThirtyBytes() throws {
    let crossZone = (bytes: 5_000_000_000, cost: "0.046566129")
    #expect(try passes("us-east1", endedBy: "user", billed: 1_800, cost: "0.126000000", crossZone: crossZone))
  }

  @Test func bytesBetweenZonesAreBilled() throws {
    func passes(_ bytes: Int, _ cost: String) throws -> Bool {
      try self.passes("us-east-1", endedBy: "provider", billed: 0, cost: "0.000000000", crossZone: (bytes, cost))
    }
    #expect(try passes(2_000_000_000, "0.037252903"))
    #expect(try !passes(2_000_000_000, "0.000000000") && !passes(6_000_000_000, "0.111758709"))
  }
}
