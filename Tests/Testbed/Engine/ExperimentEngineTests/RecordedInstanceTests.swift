import Foundation
import Raft
import RaftExperiment
import RaftTraces
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// The keys with which a simulation repeats a real run, and bills a compressed one.
@Suite final class RecordedInstanceTests {
  private static let spec = """
    name: recorded
    start: cold
    duration: 40s
    system: geo-raft
    sites: [us-east-1]
    group: {voters: {us-east-1: 3}}
    fleet: {observers: {us-east-1: 4}}
    spot: {start_up: 1s, boot: 2s}
    workload: [{mix: ycsb-b, rate: 20/s, keys: {count: 100}}]
    """

  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  @Test func eachRequestRepeatsTheNextEntryOfItsRole() throws {
    let entries = [
      "role: observer, boot: 7s, noticed: 15s, revoked: 20s", "role: voter", "role: observer, rejected: true",
      "role: voter, revoked: 30s", "role: observer, boot: 3s",
    ]
    let outcome = try run(
      Self.spec, "spot.recorded=[\(entries.map { "{site: us-east-1, \($0)}" }.joined(separator: ", "))]")
    let instances = try outcome.read(InstanceRow.self)
    #expect(instances.map(\.started?.seconds) == [8, nil, 4, 3])
    #expect(instances.map(\.endedBy) == [.provider, .rejection, .endOfRun, .endOfRun])
    let revocations = try outcome.read(RevocationRow.self)
    #expect(revocations.map(\.node) == ["us-east-1.o2", "us-east-1.1"])
    #expect(revocations.map(\.at.seconds) == [20, 30] && revocations.map(\.noticed?.seconds) == [15, nil])
  }

  @Test func aRecordedLossIsNoStopAndANoticeMayOutlastTheRun() throws {
    let entries =
      "[{site: us-east-1, role: voter, revoked: 10s}, {site: us-east-1, role: observer, noticed: 20s, revoked: 140s}]"
    let outcome = try run(Self.spec, "group.market=spot", "spot.on_revocation=stop", "spot.recorded=\(entries)")
    #expect(try outcome.read(StopRow.self).isEmpty && outcome.read(RevocationRow.self).map(\.cause) == ["lost"])
    #expect(try outcome.read(InstanceRow.self).map(\.warned?.seconds) == [20, nil, nil, nil])
  }

  @Test func aStoppedInstanceThatIsLostIsRevokedOnlyOnce() throws {
    let outcome = try run(
      Self.spec, "faults=[{at: 5s, revoke: us-east-1.0, for: 20s}]",
      "spot.recorded=[{site: us-east-1, role: voter, revoked: 10s}]")
    #expect(try outcome.read(RevocationRow.self).map(\.at.seconds) == [5])
    #expect(try outcome.read(StopRow.self).map(\.end.seconds) == [10])
  }

  @Test func aProvidersPricesReplaceTheCatalogsButNotTheSpecs() throws {
    let prices = "instance_prices: [{site: us-east-1, instance: c5.large, on_demand: 7.2, spot: 3.6}]"
    func observerCost(_ overrides: String) throws -> Int64? {
      try run(Self.spec, "costs={billing: prorated, \(prices)}", overrides).read(CostRow.self).first {
        $0.role == .observer
      }?.cost
    }
    #expect(try observerCost("fleet.market=spot") == 39_000_000)
    #expect(try observerCost("fleet.market=on-demand") == 78_000_000)
    #expect(try observerCost("spot.price={model: constant, usd_per_hour: 0.36}") == 3_900_000)
  }

  @Test func theStudyOfSpotVotersBillsEachInstanceForItsLife() throws {
    let sweep = try #require(
      try SpecLoader.loadSweep(path: "\(Checkout.root.path)/experiments/validation/spot-voters.yaml"))
    let outcome = try ExperimentRun(sweep.runs[0].spec, directory: "\(run.scratch.path)/study").run()
    let lives = try outcome.read(CostRow.self).filter { $0.kind == .instance }
    #expect(lives.contains { $0.endedBy == "provider" })
    for life in lives {
      let length = try #require(life.end) - #require(life.start)
      #expect(life.cost > 0 && life.billed == .seconds(Int64(length.seconds.rounded(.up))))
    }
  }

  @Test(arguments: [(3, 1, true), (4, 1, false), (5, 1, false), (5, 2, true), (1, 0, false)])
  func aSystemThatNeedsALargerMajorityRemovesFirstOnlyWithoutOne(voters: Int, down: Int, removesFirst: Bool) {
    var limits = MembershipLimits()
    limits.additionNeeds = .largerMajority
    #expect(limits.removalComesFirst(voters: voters, down: down) == removesFirst)
  }
}
