import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite struct ObserverSourceRunTests {
  @Test("Reads at an observer do not stall when the voter that feeds it is removed")
  func removal() throws {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: source-removed
      duration: 18s
      warmup: 8s
      system: geo-raft
      sites: [us-east-1, us-west-2, eu-central-1, ap-southeast-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1, ap-southeast-1: 1}, leader: us-east-1}
      fleet: {observers: {ap-southeast-1: 1}}
      spot: {start_up: 1s}
      workload: [{mix: ycsb-b, rate: 200/s, sites: [ap-southeast-1]}]
      faults: [{at: 12s, remove: ap-southeast-1.0}]
      """, overrides: []
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    let reads = try rows(LatencyRow.self, outcome).filter { $0.role == .observer }
    let before = try #require(reads.filter { (8..<11).contains($0.intended.seconds) }.map(\.latency).max())
    let after = try #require(reads.filter { $0.intended.seconds >= 11 }.map(\.latency).max())
    // Switching costs at most one round trip to the next source, under 200 ms. Waiting for the timeout costs 600 ms.
    #expect(after < before + .milliseconds(200))
  }

  /// The longest time in which a site with six observers and one member completes no read, from `start` on.
  private func longestGap(after start: (RunOutcome) throws -> Double, _ overrides: String...) throws -> Double {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: sources
      system: geo-raft
      sites: [us-east-1, eu-central-1, ap-northeast-1]
      group: {voters: {us-east-1: 3, eu-central-1: 1, ap-northeast-1: 1}, leader: us-east-1}
      fleet: {observers: {eu-central-1: 6, ap-northeast-1: 6}}
      spot: {start_up: 0s}
      record: {history: false}
      workload: [{sites: [eu-central-1, ap-northeast-1], mix: ycsb-b, rate: 1000/s, value: 2KiB, keys: {count: 1000}}]
      """, overrides: overrides
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    let start = try start(outcome)
    let reads = try rows(LatencyRow.self, outcome).filter {
      $0.operation == .read && $0.site == "ap-northeast-1" && $0.outcome == .ok
    }
    let ends = reads.map { $0.intended.seconds + $0.latency.seconds }.filter { $0 > start }.sorted()
    try #require(ends.count > 1_000)
    return try #require(zip([start] + ends, ends).map { $1 - $0 }.max())
  }

  @Test("Reads resume soon after an election, although the member is cut off from the new leader", arguments: 1...3)
  func cutOff(seed: Int) throws {
    let gap = try longestGap(
      after: { try #require(try rows(ElectionRow.self, $0).last).won.seconds }, "seed=\(seed)", "duration=20s",
      "faults=[{at: 8s, crash: leader}, {at: 8s, partition: [[ap-northeast-1.0], [us-east-1.1, us-east-1.2]], for: 30s}]"
    )
    #expect(gap < 2)
  }

  @Test("Reads do not stall while the member catches up after a pause")
  func behind() throws {
    let gap = try longestGap(
      after: { _ in 20 }, "duration=40s", "links.jitter={model: lognormal, median: 10ms, sigma: 1}",
      "faults=[{at: 5s, pause: ap-northeast-1.0, for: 15s}]")
    #expect(gap < 1)
  }
}
