import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// `traffic.csv` stays within the machines' limits and agrees with the bill.
@Suite struct TrafficTests {
  /// One machine with a NIC of 64 Mbit/s and clients elsewhere that read more than it can send.
  private func run(_ more: String, rate: Int = 600, in scratch: borrowing Scratch) throws -> RunOutcome {
    let spec = try SpecLoader.parse(
      """
      name: traffic
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 1}}
      resources: t3.micro
      costs: {transfer: true}
      clients: {deadline: 1s, timeout: 1s, sessions: 400, max_queueing: none}
      workload:
        - {sites: [us-west-2], mix: {read: 95, update: 5}, rate: \(rate)/s, value: 32KiB, keys: {count: 5}}
      record: {history: false}
      \(more)
      """
    ).spec
    return try ExperimentRun(spec, directory: scratch.path + "/run").run()
  }

  private func transferred(_ outcome: RunOutcome) throws -> Int {
    try rows(CostRow.self, outcome).filter { $0.kind == .transfer && $0.site == "us-east-1" && $0.detail != $0.site }
      .reduce(0) { $0 + ($1.bytes ?? 0) }
  }

  @Test func noNICExceedsItsBandwidthAndTheBillMatchesItsBytes() throws {
    let scratch = try Scratch()
    let outcome = try run("duration: 4s", in: scratch)
    let traffic = try rows(TrafficRow.self, outcome)
    for row in traffic {
      let seconds = (row.end - row.start).seconds
      // A 32 KiB message may have started transmission in the previous window.
      #expect(Double(row.counters.bytesOut) <= 8e6 * seconds + 33_000)
      for ratio in [row.cpuBusy, row.nicBusy, row.diskBusy] {
        #expect(try #require(ratio) <= Ratio(millionths: 1_000_000))
      }
    }
    #expect(traffic.contains { $0.nicBusy! > Ratio(millionths: 990_000) }, "the card was not saturated")
    let sent = traffic.reduce(0) { $0 + $1.counters.wanBytesOut }
    #expect(try sent > 0 && transferred(outcome) == sent)
    let requests = try rows(CostRow.self, outcome).filter { $0.site == "us-west-2" }
    #expect(requests.map(\.bytes) == [traffic.reduce(0) { $0 + $1.counters.bytesIn }])
  }

  @Test func sampledBytesAreWeighted() throws {
    let scratch = try Scratch()
    let outcome = try run("duration: 30min\nsampling: {epoch: 10min, window: 1500ms}", rate: 100, in: scratch)
    let sent = try rows(TrafficRow.self, outcome).reduce(0) { $0 + $1.counters.wanBytesOut * $1.weight }
    #expect(try transferred(outcome) == sent && abs(Double(sent) / (95 * 32_768 * 1_800) - 1) < 0.15)
  }

  @Test func lagIsMeasuredFromTheGroupsCommitIndex() throws {
    let scratch = try Scratch()
    let outcome = try ExperimentRun(
      spec("faults: [{at: 8s, pause: us-west-2.0, for: 4s}]"), directory: scratch.path + "/run"
    ).run()
    let traffic = try rows(TrafficRow.self, outcome)
    for end in Set(traffic.map(\.end)) {
      let window = traffic.filter { $0.end == end }
      let committed = try #require(window.map(\.log.commit).max())
      #expect(window.allSatisfy { $0.behind == committed - $0.log.applied })
    }
    let paused = traffic.filter { $0.node == "us-west-2.0" && $0.end == Instant.zero + .seconds(12) }
    #expect(try #require(paused.first?.behind) > 100)
  }
}
