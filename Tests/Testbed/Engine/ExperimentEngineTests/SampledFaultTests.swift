import Foundation
import Raft
import RaftExperiment
import RaftTraces
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Faults whose effects depend on timers that outlast the first steady window.
@Suite final class SampledFaultTests {
  private static let observer = ["fleet={observers: {eu-central-1: 1}}", "workload[0].keys.count=50000"]
  private static let partition = "faults=[{at: 100s, partition: [[eu-central-1], [us-east-1, us-west-2]], for: 10min}]"
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func run(_ overrides: [String]) throws -> RunOutcome {
    let text = """
      name: faults
      duration: 20min
      warmup: 10s
      system: geo-raft
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
      spot: {start_up: 1s}
      clients: {read_from: nearest}
      workload: [{mix: {read: 9, update: 1}, rate: 90/s, value: 1KiB, keys: {count: 100}}]
      slo: {read: 400ms, write: 400ms}
      record: {latency: none, history: false, windows: 10s}
      """
    let spec = try SpecLoader.parse(text, overrides: overrides).spec
    return try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID())").run()
  }

  /// The log's compaction overtakes the snapshot, so only its source still has the entries that follow.
  @Test func aSteadyTransferIsSkippedAndTakesAsLong() throws {
    let overrides = [
      "duration=5min", "start=cold", "resources={preset: m5.large, egress: 8Mbps}",
      "fleet={observers: {eu-central-1: 1}}",
      "workload[0].keys.count=150000", "group.snapshot_every=100", "group.keep_entries=10",
    ]
    let (full, sampled) = (try run(overrides), try run(overrides + ["sampling=auto"]))
    let rows = try [full, sampled].map {
      try #require(CSVReader<InstanceRow>.readAll(path: $0.directory + "/instances.csv").rows.last)
    }
    let (times, bytes) = (
      try rows.map { try #require($0.ready).seconds }, try rows.map { try Double(#require($0.bytesReceived)) }
    )
    #expect(
      times[0] > 120 && abs(times[1] / times[0] - 1) < 0.05 && abs(bytes[1] / bytes[0] - 1) < 0.02, "\(times) \(bytes)")
    let windows = try CSVReader<SegmentRow>.readAll(path: sampled.directory + "/segments.csv").rows.filter {
      $0.start.seconds < times[1]
    }
    #expect(windows.reduce(0) { $0 + ($1.end - $1.start).seconds * Double($1.weight - 1) } > times[1] / 3)
  }

  @Test func windowsGrowUntilTheRareWritesHaveANarrowInterval() throws {
    let summaries = try [1, 50].map {
      try run(["duration=1h", "sampling=auto", "workload[0].mix={read: \(100 - $0), update: \($0)}"]).summary
    }
    for summary in summaries {
      let interval = try #require(summary.sampling?.interval(of: .writeP99))
      #expect(interval.upperBound < 1.2 * interval.lowerBound)
    }
    #expect(try #require(summaries[0].sampling).simulated > #require(summaries[1].sampling).simulated * 3 / 2)
  }

  private func misses(_ overrides: [String]) throws -> Double {
    let total = try #require(run(overrides).summary.total)
    return Double(total.offered - total.good)
  }

  /// The megabytes that nodes sent to other sites after the observer's first transfer.
  private func wanMegabytes(_ overrides: [String]) throws -> Double {
    let later = try rows(TrafficRow.self, run(overrides)).filter { $0.start.seconds >= 100 }
    return Double(later.reduce(0) { $0 + $1.counters.wanBytesOut * $1.weight }) / 1e6
  }

  @Test func boundedReadsFailOnceAPartitionOutlastsTheirBound() throws {
    let spec = ["workload[0].read=bounded", "group.bounded_age=2min", Self.partition]
    #expect(abs(try misses(spec + ["sampling=auto"]) / misses(spec) - 1) < 0.15)
  }

  @Test(arguments: [([], []), (["group.bounded_age=30s"], ["sampled-staleness"])] as [([String], [String])])
  func aLongBoundOnStalenessGetsARemark(overrides: [String], codes: [String]) throws {
    let remarks = try run(["sampling=auto", Self.partition, "workload[0].read=bounded"] + overrides).remarks
    #expect(remarks.map(\.code).filter { $0.hasPrefix("sampled") } == codes)
  }

  /// The nearer of the two survivors is saturated. Whichever wins the election, the other's latency changes with the leader.
  @Test(arguments: 1...3, ["sampling=auto", "sampling=none"])
  func readsOverflowAfterAnElection(seed: Int, sampling: String) throws {
    let outcome = try run([
      "seed=\(seed)", sampling, "duration=3min", "resources={preset: m5.large, egress: 4Mbps}",
      "workload[0].sites=[us-east-1]", "workload[0].mix={read: 99, update: 1}", "workload[0].rate=1000/s",
      "faults=[{at: 20s, crash: us-east-1.0}]",
    ])
    let late = try rows(TrafficRow.self, outcome).filter { $0.site == "eu-central-1" && $0.start.seconds >= 25 }
    let bytes = late.reduce(0) { $0 + ($1.counters.wanReplyBytes ?? 0) * $1.weight }
    // A quarter of what its NIC can send.
    #expect(bytes > 150 * 125_000 && late.contains { $0.wanReplySite == "us-east-1" })
  }

  @Test func aDeadReplicaDelaysOnlyItsProbes() throws {
    // A second of the site's reads until the first timeout, and a probe every two minutes.
    #expect(try misses(["faults=[{at: 100s, crash: eu-central-1.0}]"]) < 27 * 2 + 15)
  }

  @Test(arguments: ["resolution=auto", "sampling=auto"])
  func aProbeIsOneReadAndNotABundle(reduction: String) throws {
    let spec = [
      "workload[0].rate=9000/s", "duration=6min", "faults=[{at: 20s, crash: eu-central-1.0, restart_after: 4min}]",
    ]
    // TCP's slow start after the failover takes longer with bundles, which docs/internals/sampling.md lists as a limit.
    let links = "links.congestion=none"
    let outcome = try run(spec + [links, reduction])
    let total = try #require(outcome.summary.total)
    // Without weights, all but a few misses come in the first two seconds, whose two ends each round to a bundle.
    let expected = try misses([spec[0], links, "duration=25s", "faults=[{at: 20s, crash: eu-central-1.0}]"])
    let bundle = try #require(outcome.summary.weights).read
    #expect(abs(total.offered - total.good - Int(expected)) <= 2 * bundle)
    let isServing = try rows(TrafficRow.self, outcome).contains {
      $0.start.seconds >= 260 && $0.site == "eu-central-1" && $0.counters.localBytesOut > 1_000_000
    }
    #expect(isServing)
  }

  @Test func anObserverBehindAPartitionGetsTheLogThatItsVoterGets() throws {
    let spec = Self.observer + [Self.partition, "group.snapshot_every=500", "group.keep_entries=100"]
    // The state has 50 MB.
    #expect(abs(try wanMegabytes(spec + ["sampling=auto"]) - wanMegabytes(spec)) < 25)
  }

  @Test(arguments: ["sampling=none", "sampling=auto"])
  func aPausedObserverReturnsToItsLocalSource(sampling: String) throws {
    let spec = Self.observer + [sampling, "duration=6min", "group.snapshot_every=500", "group.keep_entries=100"]
    #expect(try wanMegabytes(spec + ["faults=[{at: 100s, pause: observer, for: 3min}]"]) < wanMegabytes(spec) + 25)
  }

  @Test(.enabled(if: TestEffort.isFull)) func aWriteHeavyRunHasTheVerdictAndTheFleetOfItsFullRun() throws {
    let text = """
      name: write-heavy
      duration: 3h
      start: cold
      warmup: 1min
      system: geo-raft
      sites: [us-east-1]
      zones: 3
      group:
        voters: {us-east-1: 3}
        heartbeat: 500ms
        election_timeout: [2s, 4s]
        relay: {timeout: 950ms}
        snapshot_chunk: 4KiB
        max_batch_bytes: 8KiB
        max_inflight_bytes: 64KiB
        snapshot_every: 20
        keep_entries: 20
      resources: {preset: m5.large, egress: 1400kbps}
      fleet: {instance: c5.large, drain: 5s}
      spot:
        start_up: 30s
        boot: 60s
        price: {model: generated}
        revocation: {model: preset, name: bathtub-gcp-2019}
      costs: {provider: gcp, on_demand: 0.085}
      budget: {total: 1000}
      policy: {epoch: 10min}
      sampling: {epoch: 10min, window: 300ms}
      clients: {read_from: nearest, timeout: 2s, deadline: 3s, max_queueing: 500ms}
      workload:
        - mix: {read: 9, update: 1}
          trace: [
            [0s, 35/s], [600s, 41/s], [1200s, 48/s], [1800s, 54/s], [2400s, 61/s], [3000s, 67/s], [3600s, 74/s],
            [4200s, 80/s], [7200s, 74/s], [7800s, 67/s], [8400s, 61/s], [9000s, 54/s], [9600s, 48/s], [10200s, 41/s]]
          value: 4KiB
          keys: {count: 2000}
          read: local
      slo: {read: 1s, write: 2s}
      record: {latency: none, history: false, windows: 10min}
      """
    let policy = "policy={name: target-tracking, epoch: 10min, params: {target: 0.66, stabilization_seconds: 2400}}"
    let results = try [[], ["sampling=none"]].map { (more: [String]) in
      let spec = try SpecLoader.parse(text, overrides: ["seed=9", policy] + more).spec
      let outcome = try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID())").run()
      return (
        meetsSLO: try #require(outcome.summary.withinSLO).value >= 0.99,
        hires: try rows(InstanceRow.self, outcome).count
      )
    }
    #expect(results[0] == results[1])
  }

  /// The second observer finds the first saturated, and takes a remote feed for five minutes.
  @Test func aDuplicateFeedIsNotASteadyState() throws {
    let text = """
      name: feeds
      seed: 0
      duration: 4h
      warmup: 30min
      sampling: auto
      system: geo-raft
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 2, eu-central-1: 1}, leader: us-east-1}
      fleet: {observers: {us-west-2: 2}}
      clients: {read_from: nearest}
      workload:
        - {mix: {read: 99, update: 1}, rate: {us-west-2: 25000/s}, value: 4KiB, keys: {count: 250000}}
      slo: {read: 400ms, write: 400ms}
      record: {latency: none, history: false, windows: 10min}
      """
    let outcome = try ExperimentRun(SpecLoader.parse(text).spec, directory: "\(scratch.path)/\(UUID())").run()
    let late = try rows(TrafficRow.self, outcome).filter { $0.start.seconds >= 3_600 && $0.node == "us-east-1.1" }
    let bytes = late.reduce(0.0) { $0 + Double($1.counters.wanBytesOut) }
    let copies = bytes / late.reduce(0.0) { $0 + $1.end.seconds - $1.start.seconds } / (250 * 4_096)
    #expect((0.9...1.2).contains(copies))
  }
}
