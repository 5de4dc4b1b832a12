import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite struct MachinePresetTests {
  /// On the calibration machine, a real leader takes 9.0 us per small write with 128 clients. Assuming 12 us per
  /// message would give 31 us.
  @Test func aBatchedWriteCostsWithinAFactorOfTwoOfARealLeader() throws {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: knee
      duration: 750ms
      warmup: 500ms
      sites: [here]
      links: {matrix: {here: {here: 60us}}}
      group: {voters: {here: 3}, heartbeat: 20ms, election_timeout: [100ms, 200ms]}
      resources: m5.large
      workload: [{mix: write-only, clients: 128, value: 16B, keys: {count: 1000}}]
      record: {history: false, checks: none, windows: 250ms}
      """
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    let start = Instant.zero + .milliseconds(500)
    let leader = try #require(try rows(TrafficRow.self, outcome).first { $0.role == .leader && $0.start == start })
    let writes = try rows(LatencyRow.self, outcome).count { $0.intended >= start }
    let microseconds = Double(try #require(leader.cpuBusy).millionths) * 0.25 / Double(writes)
    #expect((4.5...18).contains(microseconds))
  }
}
