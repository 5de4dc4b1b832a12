import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine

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
}
