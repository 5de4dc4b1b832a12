import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftRecomputation
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Client traffic, disks and each provider's terms, in whole runs that `eraft check` accepts.
@Suite struct CompleteBillTests {
  /// Ten writes of 16 KiB per second from each site.
  private static let writes = [
    "sites=[us-east-1, ap-southeast-1]", "group.voters={us-east-1: 1}", "zones={us-east-1: 3}",
    "workload=[{mix: write-only, rate: {us-east-1: 10/s, ap-southeast-1: 10/s}, arrival: constant, value: 16KiB}]",
    "workload[0].keys={count: 2}",
  ]

  /// A voter, and an observer that is revoked after 150 s.
  private func revoked(at site: String) -> [String] {
    [
      "duration=160s", "sites=[\(site)]", "links={matrix: {\(site): {\(site): 1ms}}}", "group.voters={\(site): 1}",
      "fleet.observers={\(site): 1}", "costs.on_demand=0.1", "spot.start_up=0s",
      "spot.revocation={model: trace, replays: availability, steps: [[0s, 1], [150s, 0]]}",
    ]
  }

  private func load(_ settings: [String]) throws -> ExperimentSpec {
    let text = "name: bill\nsystem: geo-raft\nduration: 5s\nworkload: [{rate: 1/s, keys: {count: 2}}]"
    return try SpecLoader.parse(text, overrides: settings).spec
  }

  private func run(_ settings: [String], in scratch: borrowing Scratch) throws -> RunOutcome {
    let outcome = try ExperimentRun(load(settings), directory: "\(scratch.path)/run").run()
    #expect(try billFollows(outcome))
    return outcome
  }

  private func billFollows(_ outcome: RunOutcome) throws -> Bool {
    let check = DerivedFilesCheck(directory: outcome.directory, manifest: try Manifest(directory: outcome.directory))
    return check.run().items.first { $0.file == "cost.csv" }?.finding == .follows
  }

  @Test(arguments: [(20, "none"), (600, "{epoch: 5min, window: 2s}")])
  func clientTrafficIsBilled(seconds: Int, sampling: String) throws {
    let scratch = try Scratch()
    let outcome = try run(Self.writes + ["duration=\(seconds)s", "sampling=\(sampling)"], in: scratch)
    let bill = try rows(CostRow.self, outcome)
    // Requests are retried until the first leader is elected, so only the later ones are predictable.
    let steady = try rows(TrafficRow.self, outcome).filter { $0.start >= .zero + .seconds(3) }
    let values = Double((seconds - 3) * 10 * 16_384)
    for column in [\TrafficCounters.wanRequestBytes, \.localRequestBytes] {
      let bytes = steady.reduce(0) { $0 + ($1.counters[keyPath: column] ?? 0) * $1.weight }
      #expect(abs(Double(bytes) / values - 1) < 0.1)
    }
    let far = try #require(bill.first { $0.item == "ap-southeast-1>us-east-1" })
    let near = try #require(bill.first { $0.item == "us-east-1>us-east-1" })
    let (farBytes, nearBytes) = (Double(try #require(far.bytes)), Double(try #require(near.bytes)))
    #expect(farBytes > values && nearBytes > values)
    #expect(far.cost == Int64((farBytes * 9e7 / 0x1p30).rounded()))
    let share = Double(try #require(near.crossZoneBytes)) / nearBytes
    #expect(abs(share - 2.0 / 3) < 1e-5)
  }

  /// 3,000 reads/s keep a t3.micro well above its baseline of 20 %; 30 do not.
  @Test(arguments: [
    (["workload[0].rate=3000/s"], true), (["workload[0].rate=30/s"], false),
    (["workload[0].rate=3000/s", "resources=m5.large"], false),
    (["workload[0].rate=3000/s", "resources={preset: t3.micro, egress: 1Gbps}"], true),
    (["workload[0].rate=3000/s", "duration=60h", "sampling=auto", "record.windows=10min"], true),
  ])
  func surplusCPUCreditsAreBilled(settings: [String], isCharged: Bool) throws {
    let scratch = try Scratch()
    let common = [
      "sites=[us-east-1]", "group.voters={us-east-1: 1}", "resources=t3.micro", "workload[0].mix=read-only",
      "record={latency: none, history: false}",
    ]
    let outcome = try run(common + settings, in: scratch)
    let credits = try rows(CostRow.self, outcome).filter { $0.kind == .credits }
    #expect(credits.count == (isCharged ? 1 : 0))
    guard let row = credits.first else { return }
    let traffic = try rows(TrafficRow.self, outcome)
    let used = traffic.reduce(0) { $0 + ($1.end - $1.start).seconds * Double($1.weight) * ($1.cpuBusy?.value ?? 0) }
    let life = try #require(rows(CostRow.self, outcome).first?.end).seconds
    #expect(abs(Double(row.cost) / 1e9 / (0.05 * (used - 0.2 * life) / 3_600) - 1) < 0.001)

    let path = "\(outcome.directory)/cost.csv"
    let bill = try String(contentsOfFile: path, encoding: .utf8)
    let line = String(try #require(bill.firstMatch(of: /credits,.*\n/)).0)
    for wrong in ["", line + line, line.replacing(/,\d+\./, with: ",9999999.", maxReplacements: 1)] {
      try bill.replacing(line, with: wrong).write(toFile: path, atomically: true, encoding: .utf8)
      #expect(try !billFollows(outcome))
    }
  }

  private static let twoClouds = [
    "sites=[office, East-US, backup]", "group.voters={office: 1, East-US: 1, backup: 1}", "costs.on_demand=0.1",
    "links={matrix: {office: {office: 1ms, East-US: 9ms, backup: 2ms}, East-US: {office: 9ms, East-US: 1ms, backup: 9ms}, "
      + "backup: {office: 2ms, East-US: 9ms, backup: 1ms}}}",
    "workload=[{mix: write-only, rate: 30/s, value: 16KiB, keys: {count: 2}}]",
    "costs.regions={office: us-east-1, backup: us-east-1, East-US: eastus}",
  ]

  @Test func sitesAreBilledByTheirRegionsAndTheSpecsOwnPrices() throws {
    let scratch = try Scratch()
    let prices =
      "[{to: East-US, usd_per_gib: 0.09}, {from: East-US, usd_per_gib: 1}, {from: East-US, to: office, usd_per_gib: 0.087}]"
    let bill = try rows(CostRow.self, run(Self.twoClouds + ["costs.transfer_prices=\(prices)"], in: scratch))
    let expected = ["office>East-US": 0.09, "East-US>office": 0.087, "East-US>backup": 1, "office>backup": 0.02]
    for (route, price) in expected {
      guard let row = bill.first(where: { $0.item == route }) else { continue }
      #expect(abs(Double(row.cost) - Double(try #require(row.bytes)) * price * 1e9 / 0x1p30) <= 1, "\(route)")
    }
    #expect(bill.count { expected[$0.item] != nil } >= 3)
  }

  @Test func aRegionSuppliesTheCatalogsPrices() throws {
    let spec = try load([
      "sites=[office]", "links={matrix: {office: {office: 1ms}}}", "group.voters={office: 1}", "resources=m5.large",
      "costs.regions=eu-central-1",
    ])
    #expect(spec.onDemandPrice(of: "m5.large", at: "office") == .microUSD(115_000))
  }

  @Test(arguments: [
    ("costs.transfer_prices=[{to: East-US, usd_per_gib: 0.09}]", "no price of data from East-US to office"),
    ("costs.transfer_prices=[{to: West-US, usd_per_gib: 0.09}]", "found the site West-US"),
    ("costs.transfer_prices=[{to: East-US}]", "usd_per_gib"), ("costs.regions.office=moon", "found moon"),
    ("costs.regions.office=us-east-9", "found us-east-9, expected a region of the catalog"),
    ("costs.regions.West-US=eastus", "found the site West-US"),
  ])
  func aMissingOrWrongPriceIsNamed(setting: String, message: String) {
    let error = #expect(throws: SpecError.self) { try load(Self.twoClouds + [setting]) }
    #expect(error?.problems.contains { $0.description.replacing("'", with: "").contains(message) } == true)
  }

  @Test(arguments: [("us-east-1", 120.0, 0.0), ("us-east1", 30, 150), ("westeurope", 30, 120)])
  func noticeAndRefundFollowTheRegion(site: String, notice: Double, billed: Double) throws {
    let scratch = try Scratch()
    let outcome = try run(revoked(at: site), in: scratch)
    let revocation = try #require(try rows(RevocationRow.self, outcome).first)
    #expect(revocation.noticed.map { (revocation.at - $0).seconds } == notice)
    let bill = try rows(CostRow.self, outcome)
    #expect(bill.filter { $0.endedBy == "provider" }.map(\.billed?.seconds) == [billed])
    #expect(bill.filter { $0.kind == .disk }.map(\.item) == ["\(site).0"])
  }

  @Test func eachSiteHasItsOwnNotice() throws {
    func notices(_ settings: String...) throws -> [Double?] {
      let spec = try load(
        revoked(at: "lab") + [
          "sites=[lab, us-east-1]", "costs.transfer=false",
          "links={matrix: {lab: {lab: 1ms, us-east-1: 9ms}, us-east-1: {lab: 9ms, us-east-1: 1ms}}}",
        ] + settings)
      return spec.sites.map { spec.noticeRule(at: $0).notice?.lead.seconds }
    }
    #expect(try notices() == [120, 120])
    #expect(try notices("costs.provider=azure") == [30, 120])
    #expect(try notices("costs.provider=azure", "spot.notice=120s") == [120, 120])
    #expect(try notices("spot.notice=none") == [nil, nil])
  }

  @Test func theDiskFitsTheState() throws {
    func size(_ settings: String...) throws -> Int? { try load(Self.writes + settings).diskGibibytes }
    #expect(try size() == 10 && size("costs.disk=1025MiB") == 2 && size("costs.disk=none") == nil)
    // Three times 4.6 GiB.
    #expect(try size("workload[0].keys.count=300000") == 14)
    #expect(throws: SpecError.self) { try size("costs.disk=65537GiB") }
  }

  @Test func transferCostIsIndexedBySourceThenDestination() throws {
    func cost(_ settings: String...) throws -> Money {
      try load(Self.writes + settings).transferCost(
        bytes: [9 << 30, 1 << 30, 10 << 30, 0], crossZoneBytes: [2 << 30, 0])
    }
    #expect(try cost().description == "0.960000000")
    #expect(try cost("costs.transfer=false") == .zero && cost("costs=none") == .zero)
  }

  @Test func theCheckFindsWrongAndMissingRows() throws {
    let scratch = try Scratch()
    // Transfer is free, so that the cost cannot reveal a wrong byte count.
    let outcome = try run(Self.writes + ["costs.transfer=false"], in: scratch)
    let path = "\(outcome.directory)/cost.csv"
    let table = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").map {
      $0.components(separatedBy: ",")
    }
    func follows(_ change: (inout [[String]]) -> Void) throws -> Bool {
      var table = table
      change(&table)
      try table.map { $0.joined(separator: ",") + "\n" }.joined().write(toFile: path, atomically: true, encoding: .utf8)
      return try billFollows(outcome)
    }
    try #require(table.dropFirst(2).map { $0[0] } == ["disk", "transfer", "transfer", "transfer"])
    #expect(try follows { _ in })
    for row in 2..<table.count {
      #expect(try !follows { $0.remove(at: row) })
      #expect(try !follows { $0.insert(table[row], at: row) })
    }
    for (column, name) in table[0].enumerated() {
      let text = name == "cost_usd" ? "0.000000001" : "61.000000"
      #expect(try !follows { $0[2][column] = text }, "\(name)")
    }
    let column = try #require(table[0].firstIndex(of: "bytes"))
    for row in 3..<table.count {
      let bytes = try #require(Int(table[row][column]))
      for wrong in [bytes - 1, bytes + 1] { #expect(try !follows { $0[row][column] = "\(wrong)" }) }
    }
  }
}
