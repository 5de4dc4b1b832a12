import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine

/// Jitter, disks, restarts and shutdowns, as whole runs show them.
@Suite final class MeasuredModelRunTests {
  private static let regions = """
    name: regions
    duration: 65s
    warmup: 5s
    sites: [us-east-1, us-west-2, eu-central-1]
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
    workload: [{sites: [us-east-1], mix: write-only, rate: 20/s}]
    record: {history: false}
    """

  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  private func percentile(_ share: Double, _ outcome: RunOutcome) throws -> Double {
    let sorted = try outcome.read(LatencyRow.self).filter { $0.intended.seconds >= 5 }.map(\.latency).sorted()
    return sorted[Int(share * Double(sorted.count))].milliseconds
  }

  @Test func jitterDoesNotGrowWithTheLoad() throws {
    let jitter = "links.jitter={model: pareto, shape: 2, scale: 3ms}"
    let light = try percentile(0.5, run(Self.regions, "resources=ideal", jitter))
    let heavy = try percentile(0.5, run(Self.regions, "resources=ideal", jitter, "workload[0].rate=1000/s"))
    let perMessage = try run(Self.regions, "resources=ideal", jitter, "workload[0].rate=1000/s", "links.jitter_hold=0s")
    #expect(abs(heavy / light - 1) < 0.02)
    #expect(try percentile(0.5, perMessage) > 1.2 * light)
  }

  @Test func theDefaultsHaveATailAndConstantsHaveNone() throws {
    let noisy = try run(Self.regions)
    #expect(try percentile(0.99, noisy) - percentile(0.5, noisy) > 4)
    let tidy = try run(Self.regions, "links.jitter=none", "resources=ideal")
    #expect(try percentile(0.99, tidy) - percentile(0.01, tidy) < 0.01)
  }

  @Test func aLinkReplaysRecordedRoundTrips() throws {
    let outcome = try run(
      Self.regions, "resources=ideal",
      "links.overrides=[{from: us-east-1, to: us-west-2, round_trips: [[0s, 20ms], [10s, 50ms]]}]")
    for row in try outcome.read(LatencyRow.self) where row.intended.seconds > 5 {
      let phase = row.intended.seconds.truncatingRemainder(dividingBy: 20)
      if (1..<9).contains(phase) { #expect((20..<21).contains(row.latency.milliseconds)) }
      if (11..<19).contains(phase) { #expect((50..<51).contains(row.latency.milliseconds)) }
    }
  }

  @Test(arguments: [("delay: 15ms", 30.0, 30.0), ("delay_factor: 0.5", 10, 25)])
  func aFaultReplacesOrScalesARecording(change: String, first: Double, second: Double) throws {
    let outcome = try run(
      Self.regions, "resources=ideal",
      "links.overrides=[{from: us-east-1, to: us-west-2, round_trips: [[0s, 20ms], [10s, 50ms]]}]",
      "faults=[{at: 20s, link: {from: us-east-1, to: us-west-2, both_ways: true, \(change)}, for: 20s}]")
    let rows = try outcome.read(LatencyRow.self)
    for (start, expected) in [(21.0, first), (31, second), (41, 20), (51, 50)] {
      let errors = rows.filter { (start..<start + 8).contains($0.intended.seconds) }.map {
        $0.latency.milliseconds - expected
      }
      #expect(errors.count > 100 && errors.allSatisfy { (0..<1).contains($0) })
    }
  }

  @Test(arguments: [("1.5", true), ("0.3", false)]) func fewDrawsOfAJitterGetARemark(sigma: String, isSparse: Bool)
    throws
  {
    let outcome = try run(Self.regions, "links.jitter={model: lognormal, median: 5ms, sigma: \(sigma)}")
    #expect(outcome.remarks.contains { $0.is(.sparseJitter) } == isSparse)
  }

  @Test func aRestartTakesTheTimeToLoadTheState() throws {
    let text = """
      name: restart
      duration: 40s
      warmup: 5s
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}}
      workload: [{mix: ycsb-a, rate: 20/s, value: 4KiB, keys: {count: 250000}}]
      faults: [{at: 10s, crash: us-east-1, restart_after: 5s}]
      record: {history: false}
      """
    let instant = try run(text, "resources={preset: m5.large, load_per_key: 0s, load_per_kib: 0s}").summary.leaderless
    // 1.03 GB at the disk's 650 Mbit/s, and at 1.26 µs per KiB plus 610 ns per key.
    #expect(try (11...14.5).contains((run(text).summary.leaderless - instant).seconds))
    let fastDisk = try run(text, "resources={preset: m5.large, disk_throughput: unlimited}").summary.leaderless
    #expect((0.5...2.5).contains((fastDisk - instant).seconds))
  }

  @Test(arguments: [("gcp", 50.0), ("azure", 79.0)])
  func anObserverOnGoogleStopsServingAtItsNotice(provider: String, lastRead: Double) throws {
    let outcome = try run(
      """
      name: shutdown
      duration: 100s
      system: geo-raft
      sites: [a]
      links: {matrix: {a: {a: 1ms}}}
      group: {voters: {a: 3}}
      fleet: {observers: {a: 1}}
      costs: {provider: \(provider), on_demand: 0.1}
      spot: {start_up: 1s, revocation: {model: trace, replays: availability, steps: [[0s, 1], [80s, 0]]}}
      workload: [{mix: {read: 100}, rate: 20/s}]
      """)
    let served = try outcome.read(LatencyRow.self).filter { $0.role == .observer && $0.outcome == .ok }
    #expect(abs(try #require(served.map(\.started.seconds).max()) - lastRead) < 0.5)
  }

  @Test(arguments: ["{read: 3, insert: 1}", "{read: 3, insert: 1, delete: 1}", "{read: 3, delete: 1}"])
  func aSampledRunTransfersAsMuchStateAsAFullOne(mix: String) throws {
    let text = """
      name: skipped
      duration: 10min
      system: geo-raft
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 2, us-west-2: 1}, leader: us-east-1, snapshot_every: 5000}
      fleet: {observers: {us-west-2: 1}}
      policy: {name: static, epoch: 30s}
      workload: [{mix: \(mix), rate: 60/s, value: 2KiB, keys: {count: 5000, distribution: uniform}}]
      faults: [{at: 8min, revoke: observer@us-west-2}]
      record: {latency: none, history: false}
      """
    let bytes = try ["none", "auto"].map { sampling in
      Double(try #require(run(text, "sampling=\(sampling)").read(InstanceRow.self).last?.bytesReceived))
    }
    #expect(abs(bytes[1] / bytes[0] - 1) < 0.1, "\(bytes)")
  }

  /// The new leader has never heard from the member, and so retains no entries for it.
  @Test func aSampledRunSendsTheStateToAMemberThatMissedAnElection() throws {
    let text = """
      name: absent
      duration: 9min
      sites: [us-east-1]
      group: {voters: {us-east-1: 5}, snapshot_every: 2000}
      workload: [{mix: write-only, rate: 50/s, value: 4KiB, keys: {count: 50000}}]
      faults: [{at: 1min, crash: us-east-1.4, restart_after: 6min}, {at: 70s, transfer: follower}]
      record: {latency: none, history: false}
      """
    let bytes = try ["none", "auto"].map { sampling in
      try run(text, "sampling=\(sampling)").read(TrafficRow.self).filter { $0.node == "us-east-1.4" }
        .reduce(0.0) { $0 + Double($1.counters.bytesIn) }
    }
    #expect(bytes.allSatisfy { $0 > 50_000 * 4_096 }, "\(bytes)")
  }

  @Test func aLastingSlowDiskIsASteadyState() throws {
    let outcome = try run(
      """
      name: slow-disk
      duration: 8min
      warmup: 10s
      sites: [ap-southeast-1, eu-west-1]
      group: {voters: {ap-southeast-1: 2, eu-west-1: 1}, leader: ap-southeast-1}
      sampling: {epoch: 8min, window: 1s}
      resolution: 5ms
      clients: {read_from: nearest}
      workload: [{sites: [ap-southeast-1], mix: {read: 9, update: 1}, rate: 2700/s, value: 1kB}]
      record: {latency: none, history: false}
      faults: [{at: 20s, disk: follower@ap-southeast-1, problem: slow, slower_by: 868ms}]
      """)
    #expect(try #require(outcome.summary.sampling).simulated < .seconds(100))
  }
}
