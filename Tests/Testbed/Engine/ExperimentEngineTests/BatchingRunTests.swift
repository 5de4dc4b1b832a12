import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// The effects of `write_batch` and `thrift` on a group within one site.
@Suite struct BatchingRunTests {
  /// The operations of the last two of six seconds, and the messages that the nodes sent.
  private func run(_ load: String, _ group: String, more: String = "") throws -> (latencies: [TimeSpan], messages: Int)
  {
    let spec = """
      name: batching
      duration: 6s
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}, \(group)}
      resources: {preset: ideal, disk_sync: 1ms}
      workload: [{\(load)}]
      \(more)
      """
    let scratch = try Scratch()
    let outcome = try ExperimentRun(SpecLoader.parse(spec).spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    let latencies = try rows(LatencyRow.self, outcome).filter { $0.intended >= .zero + .seconds(4) }.map(\.latency)
    return (latencies.sorted(), try rows(TrafficRow.self, outcome).reduce(0) { $0 + $1.counters.messagesOut })
  }

  @Test("Closed-loop clients converge on sharing one fsync") func closedLoop() throws {
    let load = "mix: {update: 1}, clients: 16"
    let (plain, batched) = (try run(load, "write_batch: 0s"), try run(load, "write_batch: 5ms"))
    let alone = try run("mix: {update: 1}, clients: 1", "write_batch: 5ms").latencies.last!
    #expect(batched.latencies[batched.latencies.count * 99 / 100] <= alone)
    #expect(plain.latencies[plain.latencies.count / 2] > alone)
    #expect(batched.messages < plain.messages)
  }

  @Test(
    "Under an open-loop load almost no write waits for more than the previous batch",
    arguments: [300, 3_000])
  func openLoop(rate: Int) throws {
    let latencies = try run("mix: {update: 1}, rate: \(rate)/s", "write_batch: 5ms").latencies
    // Two commits of 1 ms and a round trip each, and the client's own round trip of 0.27 ms.
    #expect(latencies[latencies.count * 99 / 100] < .microseconds(2_850))
  }

  @Test("Group commit delays a steady load by at most the batch interval") func steadyCrowd() throws {
    let load = "mix: {update: 1}, rate: 15000/s"
    let (plain, batched) = (try run(load, "write_batch: 0s").latencies, try run(load, "write_batch: 5ms").latencies)
    try #require(batched[batched.count / 2] > plain.last! + .microseconds(500), "it is not taken for a crowd")
    #expect(batched.last! <= plain.last! + .milliseconds(5))
  }

  @Test("Thrift saves messages and adds no latency", arguments: ["update", "read"]) func thrift(kind: String)
    throws
  {
    let load = "mix: {\(kind): 1}, clients: 1"
    let group = "write_batch: 2ms, read_batch: 0s, thrift: "
    let (plain, thrifty) = (try run(load, group + "0s"), try run(load, group + "10ms"))
    #expect(thrifty.latencies.last! <= plain.latencies.last!)
    #expect(thrifty.messages < plain.messages * 7 / 10)
  }

  @Test("The crash of either follower delays a write by a quarter of the interval at most", arguments: 1...2)
  func crash(follower: Int) throws {
    let faults = "faults: [{at: 3s, transfer: us-east-1.0}, {at: 5s, crash: us-east-1.\(follower)}]"
    let latencies = try run("mix: {update: 1}, clients: 1", "write_batch: 2ms, thrift: 10ms", more: faults).latencies
    #expect(latencies.last! < latencies[latencies.count / 2] + .microseconds(2_600))
  }
}
