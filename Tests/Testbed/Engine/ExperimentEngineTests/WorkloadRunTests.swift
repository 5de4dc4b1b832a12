import Raft
import RaftExperiment
import RaftKeyValue
import RaftNetworkModel
import RaftPolicies
import RaftRecomputation
import RaftTraces
import RaftVerification
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// How a run's files record multi-command operations and preloaded keys.
@Suite struct WorkloadRunTests {
  static func run(_ workload: String, more: String = "", in scratch: borrowing Scratch) throws -> RunOutcome {
    let spec = try SpecLoader.parse(
      """
      name: workload
      duration: 10s
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 3}}
      clients: {longest_scan: 10}
      slo: {read: 100ms, write: 100ms}
      workload: [\(workload)]
      \(more)
      """
    ).spec
    return try ExperimentRun(spec, directory: scratch.path + "/run").run()
  }

  static func history(_ outcome: RunOutcome) throws -> [HistoryEntry] {
    try HistoryReader.readAll(path: outcome.directory + "/history.jsonl").entries
  }

  @Test func anOperationIsOneRowHoweverManyCommandsItTakes() throws {
    for (kind, commands) in [
      ("scan", 1_000...1_000), ("read-modify-write", 2_000...2_000), ("compare-and-swap", 2_000...2_000),
    ] {
      let scratch = try Scratch()
      let outcome = try Self.run("{mix: {\(kind): 1}, rate: 100/s, arrival: constant}", in: scratch)
      #expect(outcome.report.verdict == .pass)
      let latency = try rows(LatencyRow.self, outcome)
      #expect(latency.count == 1_000 && latency.allSatisfy { $0.operation.rawValue == kind })
      let offered = try rows(AvailabilityRow.self, outcome).filter { $0.site == "all" && $0.operation == "all" }
      #expect(offered.reduce(0) { $0 + $1.offered } == 1_000)
      let lines = try Self.history(outcome).filter { $0.initial == nil }
      #expect(commands.contains(lines.count), "\(kind): \(lines.count)")
      // From us-west-2 each step takes a round trip to the leader, and the row covers all steps.
      let far = latency.filter { $0.site == "us-west-2" && $0.intended > .zero + .seconds(3) }
      let steps = Dictionary(grouping: lines.filter { $0.site == "us-west-2" }, by: \.client)
      for row in far {
        // Traces round to microseconds.
        let (start, end) = (row.started - .microseconds(1), row.intended + row.latency + .microseconds(1))
        let own = steps[row.client, default: []].filter { $0.invoked >= start && $0.returned <= end }
        #expect(row.latency >= .milliseconds(60) * Int64(own.count) && !own.isEmpty)
      }
    }
  }

  @Test func readsOfExistingKeysAlwaysFindAValue() throws {
    for (mix, system) in [
      ("read-only", ""), ("ycsb-d", ""), ("increments", ""),
      ("ycsb-b", "system: geo-raft\nfleet: {observers: {us-west-2: 1}}\nspot: {start_up: 1s, boot: 0s}"),
      ("ycsb-e", "system: multi-raft"),
    ] {
      let scratch = try Scratch()
      let crashes = "faults: [{at: 4s, crash: follower, restart_after: 1s}, {at: 6s, crash: leader, restart_after: 1s}]"
      let faults = system == "system: multi-raft" ? "" : crashes
      let outcome = try Self.run("{mix: \(mix), rate: 150/s, value: 1KiB}", more: "\(system)\n\(faults)", in: scratch)
      #expect(outcome.report.verdict == .pass, "\(mix) \(outcome.report)")
      let reads = try Self.history(outcome).filter { $0.operation.isRead }
      #expect(reads.count > 300)
      #expect(!reads.contains { $0.outcome == .ok(.value(nil)) }, "\(mix)")
    }
  }

  /// The history file alone gives the keys' initial values.
  @Test func aHistoryRecordsInitialValues() throws {
    let scratch = try Scratch()
    let outcome = try Self.run("{mix: ycsb-a, rate: 200/s, keys: {count: 100}}", in: scratch)
    let entries = try Self.history(outcome)
    var held: [Key: Value] = [:]
    for entry in entries {
      if let initial = entry.initial {
        #expect(held.updateValue(initial.value, forKey: initial.key) == nil)
      } else {
        #expect(held[entry.operation.key] != nil)
      }
    }
    #expect(held.count <= 100 && held.count > 50 && held.values.allSatisfy { $0.count == 128 })
    let read = try History.read(path: outcome.directory + "/history.jsonl")
    #expect(LinearizabilityChecker().check(read.history).verdict == .linearizable)
    // Without these lines the same commands are not a valid history.
    var bare = History()
    for entry in entries where entry.initial == nil { bare.append(entry) }
    #expect(LinearizabilityChecker().check(bare).verdict != .linearizable)
  }

  @Test func forecastsKnowTheRateOfEachSite() throws {
    let spec = try SpecLoader.parse(
      """
      name: forecast
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1}}
      workload:
        - {mix: {read: 3, update: 1}, rate: {us-east-1: 100/s, eu-central-1: 40/s}}
        - {from: 10s, trace: {us-west-2: [[0s, 8/s], [5s, 80/s]]}}
        - {from: 20s, rate: 90/s, sites: all}
      """
    ).spec
    let load = OfferedLoad(spec: spec)
    func reads(at moment: TimeSpan) -> [Double] { load.loads(at: moment)?.map(\.readsPerSecond) ?? [] }
    #expect(reads(at: .seconds(1)) == [75, 0, 30])
    #expect(reads(at: .seconds(12)) == [0, 6, 0])
    #expect(reads(at: .seconds(16)) == [0, 60, 0])
    #expect(reads(at: .seconds(20)) == [22.5, 22.5, 22.5])
    #expect(load.loads(at: .seconds(1))?.map(\.writesPerSecond) == [25, 0, 10])
  }
}
