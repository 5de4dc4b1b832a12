import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite struct BoundedReadRunTests {
  @Test("A healthy follower serves a steady stream of bounded reads without waiting for another region")
  func follower() throws {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: bounded
      duration: 15s
      sites: [us-east-1, eu-central-1, ap-southeast-1]
      group: {voters: {us-east-1: 1, eu-central-1: 1, ap-southeast-1: 1}, leader: us-east-1}
      clients: {read_from: nearest}
      workload: [{sites: [ap-southeast-1], mix: ycsb-b, rate: 100/s, read: bounded}]
      """, overrides: []
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    let reads = try rows(LatencyRow.self, outcome).filter { $0.role == .follower && $0.intended.seconds > 5 }
    #expect(reads.count > 800 && reads.allSatisfy { $0.latency < .milliseconds(20) })
  }
}
