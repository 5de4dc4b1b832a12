import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite("The load generator holds back nothing that the group can serve") struct LoadGeneratorRunTests {
  private static let regions = """
    sites: [us-east-1, us-west-2, eu-central-1]
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1, election_timeout: [3s, 6s]}
    """

  /// The operations of a run with an intended start at or after `from`.
  private func simulate(_ lines: String, from: Double = 0) throws -> [LatencyRow] {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse("name: generator\nrecord: {history: false}\n" + lines).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    return try rows(LatencyRow.self, outcome).filter { $0.intended.seconds >= from }
  }

  /// Counts the operations with an intended start in `second` that succeeded within half a second.
  private func goodput(_ operations: [LatencyRow], second: Int) -> Int {
    operations.count { Int($0.intended.seconds) == second && $0.outcome == .ok && $0.latency <= .milliseconds(500) }
  }

  @Test(arguments: [
    "link: {delay_factor: 3}", "link: {delay_factor: 10}", "link: {delay_factor: 5}, for: 6s", "link: {loss: 0.03}",
    "link: {jitter: {model: gamma, shape: 1, scale: 30ms}}", "crash: leader",
  ])
  func nothingIsShedBelowCapacity(fault: String) throws {
    let operations = try simulate(
      """
      duration: 30s
      \(Self.regions)
      workload: [{mix: ycsb-b, rate: 450/s}]
      faults: [{at: 8s, \(fault)}]
      """, from: 7)
    #expect(operations.count > 9_000 && operations.count { $0.attempts == 0 } == 0)
  }

  @Test func sessionsGrowWithRateAndLatency() throws {
    let operations = try simulate(
      """
      duration: 10s
      \(Self.regions)
      workload: [{sites: [eu-central-1], mix: read-only, rate: 10/s}, {from: 7s, rate: 12000/s}]
      """, from: 7)
    #expect(operations.allSatisfy { $0.outcome == .ok })
    // The connection's slow start delays the first second.
    #expect(operations.allSatisfy { $0.intended.seconds < 8.6 || $0.started == $0.intended })
    #expect(Set(operations.map(\.client)).count > 1_500)
  }

  @Test func strongReplicasTakeTheReadsThatWeakOnesCannot() throws {
    let operations = try simulate(
      """
      duration: 10s
      system: geo-raft
      sites: [us-west-2]
      group: {voters: {us-west-2: 3}}
      resources: t3.micro
      fleet: {observers: {us-west-2: 2}, instance: c5.large, market: on-demand}
      spot: {start_up: 0s}
      clients: {read_from: nearest}
      workload: [{mix: read-only, rate: 50/s, value: 32KiB, keys: {count: 10}}, {from: 4s, rate: 2000/s}]
      """, from: 5)
    // A voter's NIC carries about 230 reads/s, and an equal share would be 400.
    #expect(operations.allSatisfy { $0.outcome == .ok && $0.latency < .milliseconds(500) })
    #expect(operations.count { $0.role == .observer } > operations.count * 6 / 10)
  }

  @Test func aLostObserverDelaysOnlyItsOwnReads() throws {
    let operations = try simulate(
      """
      duration: 18s
      system: geo-raft
      costs: none
      sites: [us-west-2]
      group: {voters: {us-west-2: 3}}
      resources: {egress: 10Mbps}
      fleet: {observers: {us-west-2: 3}}
      spot: {start_up: 0s}
      workload: [{mix: read-only, rate: 50/s, value: 4KiB, keys: {count: 10}}, {from: 4s, rate: 1000/s}]
      faults: [{at: 12s, revoke: observer@us-west-2, notice: 0s}]
      """)
    // Each observer's NIC carries 284 reads/s.
    for second in 12..<17 { #expect(goodput(operations, second: second) > 2 * 284 * 8 / 10, "second \(second)") }
  }

  @Test func freshOperationsDoNotWaitForTheBacklogOfASpike() throws {
    let operations = try simulate(
      """
      duration: 22s
      \(Self.regions)
      resources: {egress: 20Mbps}
      workload:
        - {mix: read-only, rate: 300/s, value: 4KiB, keys: {count: 10}}
        - {from: 9s, rate: 3000/s}
        - {from: 11s, rate: 300/s}
      """)
    // The backlog lasts until 21 s. First come, first served would leave no goodput until then.
    for second in 13..<21 { #expect(goodput(operations, second: second) > 300 / 2, "second \(second)") }
  }

  @Test func localReadsQueueForAboutTheTargetUnderOverload() throws {
    let operations = try simulate(
      """
      duration: 40s
      sites: [us-west-2]
      group: {voters: {us-west-2: 3}}
      resources: {egress: 4Mbps}
      clients: {read_from: nearest, max_queueing: 500ms}
      workload: [{mix: read-only, read: local, rate: 500/s, value: 4KiB, keys: {count: 10}}]
      """, from: 20)
    let inFlight = operations.filter { $0.outcome == .ok }.map { $0.latency - ($0.started - $0.intended) }.sorted()
    // Each voter's NIC carries 113 reads/s. At two thirds of its demand, a site aims at 1.21 times the target.
    #expect(inFlight.count > 3 * 105 * 20 && inFlight[inFlight.count / 2] <= .milliseconds(650))
  }

  @Test(arguments: ["leader", "eu-central-1.0"], [600, 3_000])
  func aSiteThatLosesItsOnlyReplicaFailsNothing(target: String, rate: Int) throws {
    let operations = try simulate(
      """
      duration: 26s
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
      resources: m5.large
      clients: {read_from: nearest}
      workload: [{mix: ycsb-b, rate: \(rate)/s, value: 4KiB, keys: {count: 100}}]
      faults: [{at: 15s, crash: \(target)}]
      """, from: 14)
    #expect(operations.count > 11 * rate && operations.count { $0.outcome != .ok } == 0)
    #expect(operations.count { $0.intended.seconds > 21 && $0.started > $0.intended } == 0)
  }
}
