import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Zones, pools and providers in whole runs.
@Suite struct PoolRunTests {
  private func run(_ keys: String, _ scratch: borrowing Scratch, _ name: String = "run") throws -> RunOutcome {
    let text = "name: pools\nsystem: geo-raft\nworkload: [{mix: ycsb-a, rate: 5/s, keys: {count: 10}}]\n\(keys)"
    let outcome = try ExperimentRun(try SpecLoader.parse(text).spec, directory: "\(scratch.path)/\(name)").run()
    #expect(outcome.report.verdict == .pass)
    return outcome
  }

  @Test("Nodes are spread over zones, and only the bytes between zones are billed")
  func crossZoneTraffic() throws {
    let scratch = try Scratch()
    func bill(zones: Int) throws -> [CostRow] {
      let keys = "duration: 5s\nsites: [us-east-1]\nzones: \(zones)\ngroup: {voters: {us-east-1: 3}}"
      return try rows(CostRow.self, run(keys, scratch, "\(zones)"))
    }
    let (one, two, three) = (try bill(zones: 1), try bill(zones: 2), try bill(zones: 3))
    #expect(three.compactMap(\.zone) == ["us-east-1a", "us-east-1b", "us-east-1c"])
    #expect(one.last?.crossZoneBytes == 0 && one.last?.cost == 0)
    let (some, all) = (try #require(two.last?.crossZoneBytes), try #require(three.last?.crossZoneBytes))
    // A third of the clients' traffic stays within a zone. The rest costs 0.02 USD per GiB.
    #expect(try some > 0 && some <= all && all < #require(three.last?.bytes))
    #expect(three.last?.cost == Int64((Double(all) * 2e7 / 0x1p30).rounded()))
  }

  private static let threeZones = "duration: 20s\nsites: [us-east-1]\nzones: 3\n"

  @Test("A voter's successor without a zone takes the zone that it vacates")
  func replacementKeepsTheSpread() throws {
    let scratch = try Scratch()
    let action =
      #"[{"action": "replace-voter", "node": 2, "site": "us-east-1", "instance": "m5.large", "market": "on-demand", "reason": "a test"}]"#
    let script = "\(scratch.path)/policy.sh"
    try "read line; echo '\(action)'; while read line; do echo '[]'; done".write(
      toFile: script, atomically: true, encoding: .utf8)
    let keys = """
      group: {voters: {us-east-1: 3}}
      resources: m5.large
      spot: {start_up: 1s}
      policy: {name: external, command: [sh, \(script)], epoch: 5s}
      """
    let zones = try rows(CostRow.self, run(Self.threeZones + keys, scratch)).filter { $0.market != nil }.compactMap(
      \.zone)
    #expect(zones == ["us-east-1a", "us-east-1b", "us-east-1c", "us-east-1c"])
  }

  @Test("An initial voter starts on demand rather than share a zone")
  func emptyZoneAtTheStart() throws {
    let scratch = try Scratch()
    let keys = """
      group: {voters: {us-east-1: 3}, market: spot}
      spot: {pools: [{zone: us-east-1b, revocation: {model: trace, replays: availability, steps: [[0s, 0], [10s, 1]]}}]}
      """
    let bill = try rows(CostRow.self, run(Self.threeZones + keys, scratch)).filter { $0.market != nil }
    #expect(bill.compactMap(\.zone) == ["us-east-1a", "us-east-1c", "us-east-1b"])
    #expect(bill.map(\.market) == ["spot", "spot", "on-demand"])
  }

  @Test("Leaderless time ends with the load, like the outage")
  func leaderlessUntilTheEnd() throws {
    let scratch = try Scratch()
    let keys = "warmup: 5s\ngroup: {voters: {us-east-1: 3}}\nfaults: [{at: 12s, crash: us-east-1}]"
    let outcome = try run(Self.threeZones + keys, scratch)
    #expect(outcome.summary.leaderless == .seconds(8) && outcome.summary.end > outcome.summary.loadEnd)
  }

  @Test("A price step within an instance-hour is not billed on AWS")
  func priceStep() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      duration: 60s
      sites: [us-east-1]
      group: {voters: {us-east-1: 1}}
      fleet: {observers: {us-east-1: 1}}
      spot: {start_up: 0s, price: {model: recorded, steps: [[0s, 0.03], [10s, 0.30]]}}
      """, scratch)
    #expect(try rows(CostRow.self, outcome).filter { $0.market == "spot" }.map(\.cost) == [500_000])
  }

  @Test("Google bills an instance that is revoked after more than a minute, at a price labelled as an estimate")
  func google() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      duration: 70s
      sites: [us-east1]
      links: {matrix: gcp-2020-06}
      group: {voters: {us-east1: 1}}
      fleet: {observers: {us-east1: 1}}
      spot: {start_up: 0s, revocation: {model: trace, replays: availability, steps: [[0s, 1], [65s, 0]]}}
      """, scratch)
    #expect(try rows(CostRow.self, outcome).filter { $0.endedBy == "provider" }.map(\.billed) == [.seconds(65)])
    #expect(try rows(PriceRow.self, outcome).map(\.source) == ["estimate", "estimate"])
    #expect(outcome.remarks.contains(Remark(.pricesEstimated, ["sites": ["us-east1"]])))
  }

  @Test("After a rebalance recommendation, static hires a successor in another zone before the notice")
  func rebalance() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      duration: 22s
      sites: [us-east-1]
      zones: 2
      group: {voters: {us-east-1: 1}}
      fleet: {observers: {us-east-1: 1}}
      policy: {name: static, epoch: 2s}
      spot:
        start_up: 1s
        notice: 2s
        rebalance: 9s
        capacity: 1
        pools: [{zone: us-east-1a, revocation: {model: trace, replays: availability, steps: [[0s, 1], [20s, 0]]}}]
      """, scratch)
    let revoked = try #require(try rows(RevocationRow.self, outcome).first)
    #expect(revoked.market == "c5.large@us-east-1a")
    #expect(revoked.rebalance == .zero + .seconds(9) && revoked.noticed == .zero + .seconds(18))
    let observers = try rows(CostRow.self, outcome).filter { $0.role == .observer }
    #expect(observers.map(\.zone) == ["us-east-1a", "us-east-1b"])
    #expect(observers.last?.start == .zero + .seconds(11))
  }

  @Test(
    "Ideal and calibrated resources are the fleet's machine too",
    arguments: ["measured", "{preset: ideal, disk_sync: 7ms}"])
  func resources(_ machine: String) throws {
    func plan(_ resources: String) throws -> RunPlan {
      try RunPlan(
        SpecLoader.parse(
          """
          {name: pools, system: geo-raft, sites: [us-east-1], group: {voters: {us-east-1: 1}}, workload: [{rate: 5/s}],
           costs: none, resources: \(resources)}
          """
        ).spec)
    }
    #expect(try plan(machine).machine(of: "c5.large") == plan(machine).spec.resources)
    #expect(try plan("t3.micro").machine(of: "c5.large") == MachinePresets.c5Large.model)
  }
}
