import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftRecomputation
import RaftTraces
import Testing

@testable import RaftExperimentEngine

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
