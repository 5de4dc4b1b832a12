import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftSimulation
import RaftTraces
import RaftVerification
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Weighted runs agree with unweighted runs of the same spec.
@Suite struct WeightedOperationTests {
  private static let text = """
    name: weights
    duration: 8s
    warmup: 4s
    system: geo-raft
    sites: [us-east-1, us-west-2, eu-central-1]
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
    clients: {read_from: nearest}
    workload: [{mix: {read: 90, update: 10}, rate: 6000/s, value: 64B, keys: {count: 1000}}]
    slo: {read: 400ms, write: 400ms}
    resolution: auto
    """

  private static func plan(_ overrides: [String]) throws -> RunPlan {
    try RunPlan(SpecLoader.parse(text, overrides: overrides).spec)
  }

  /// What a simulation did after the warm-up.
  private struct Measurement {
    var weights: OperationWeights
    var records: [OperationRecord]
    var counters: [MachineCounters]
    var events: UInt64
    var fingerprint: UInt64

    init(_ overrides: [String], hasObserver: Bool = false) throws {
      let plan = try plan(overrides)
      var simulation = try Simulation.make(plan.setup)
      simulation.campaign(NodeID(0))
      if hasObserver {
        _ = try simulation.hire(.observer(plan.observerSettings), at: SiteID(1), machine: plan.spec.resources)
      }
      for clients in try plan.clients() { try simulation.addClients(clients) }
      let nodes = simulation.memberIDs + simulation.fleet
      simulation.run(until: .zero + plan.spec.warmup)
      let before = nodes.map { simulation.counters($0) }
      let earlierEvents = simulation.eventCount
      simulation.observations.records.removeAll()
      simulation.run(until: .zero + plan.spec.duration)
      counters = zip(nodes, before).map { simulation.counters($0) - $1 }
      records = simulation.observations.records.filter { $0.outcome == .ok }
      (weights, events, fingerprint) = (plan.weights, simulation.eventCount - earlierEvents, simulation.fingerprint)
    }

    var completed: Double { Double(records.reduce(0) { $0 + $1.weight }) }

    func latency(of kind: OperationKind, at quantile: Double) -> Double {
      let sorted = records.filter { $0.kind == kind }
        .flatMap { repeatElement(($0.ended - $0.intended).seconds, count: $0.weight) }.sorted()
      return sorted[Int(Double(sorted.count) * quantile)]
    }
  }

  private func isClose(_ value: Double, _ reference: Double) -> Bool { abs(value - reference) <= reference / 10 }

  /// With small values most bytes between sites are read index requests, heartbeats and acks.
  @Test(arguments: [
    "workload[0].value=64B", "workload[0].value=4KiB", "links.jitter={model: normal, deviation: 5ms}",
    "links.loss=0.0001%",
  ])
  func aSteadyStateAgrees(override: String) throws {
    // By then the backlog of the first election has drained. The p99 of the writes needs several hundred bundles.
    let overrides = [override, "warmup=6s", "duration=22s"]
    let weighted = try Measurement(overrides, hasObserver: true)
    let full = try Measurement(overrides + ["resolution=none"], hasObserver: true)
    #expect(weighted.events * 10 < full.events)
    #expect(isClose(weighted.completed, full.completed))
    for kind in [OperationKind.read, .update] {
      for quantile in [0.5, 0.99] {
        let error = weighted.latency(of: kind, at: quantile) - full.latency(of: kind, at: quantile)
        #expect(abs(error) <= weighted.weights.resolution.seconds, "\(kind) at \(quantile)")
      }
    }
    let metrics: KeyValuePairs<String, (MachineCounters) -> Double> = [
      "bytes": { Double($0.bytesOut) }, "bytes between sites": { Double($0.wanBytesOut) },
      "messages": { Double($0.messagesIn) }, "NIC": { $0.egressBusy.seconds },
      "CPU capacity": { ($0.cpuBusy - $0.cpuSlack).seconds },
    ]
    for (name, metric) in metrics {
      let (value, reference) = (weighted.counters.map(metric).reduce(0, +), full.counters.map(metric).reduce(0, +))
      #expect(isClose(value, reference), "\(name)")
    }
  }

  @Test func trafficAgreesUnderHeavyTailedJitter() throws {
    let jitter = "links.jitter={model: lognormal, median: 2ms, sigma: 1}"
    let bytes = try [[jitter], [jitter, "resolution=none"]].map {
      try Measurement($0).counters.map { Double($0.wanBytesOut) }.reduce(0, +)
    }
    #expect(isClose(bytes[0], bytes[1]))
  }

  private func summary(_ overrides: [String]) throws -> Summary {
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    let spec = try SpecLoader.parse(Self.text, overrides: overrides + ["record={latency: none, history: false}"]).spec
    return try ExperimentRun(spec, directory: scratch.path + "/run").run().summary
  }

  /// Each hop delays a read index by the turns of its reads, which a bundle must neither skip nor prolong.
  @Test(arguments: [
    ("cpu_per_operation: 500us", 14, "{eu-central-1: [[0s, 0/s], [4s, 25000/s]]}"),
    ("cpu_per_operation: 200us", 0, "[[0s, 0/s], [4s, 12000/s]]"),
    ("cpu_per_message: 50us", 8, "{eu-central-1: [[0s, 0/s], [4s, 63000/s]]}"),
  ])
  func readsOfBusyReplicasAgreeWithinTheResolution(cost: String, observers: Int, trace: String) throws {
    let overrides = [
      "start=cold", "warmup=7s", "duration=9s", "group.leader=us-east-1", "spot.start_up=0s", "costs=none",
      "links.jitter=none",
      "instance_types=[{name: slow, preset: m5.large, on_demand: 1, spot: 1, \(cost)}]",
      "resources=slow", "fleet={instance: slow, observers: {eu-central-1: \(observers)}}",
      "workload=[{mix: {read: 1}, keys: {count: 100}, trace: \(trace)}]",
    ]
    let full = try #require(summary(overrides + ["resolution=none"]).total?.latencies)
    for milliseconds in [8.0, 20] {
      let weighted = try #require(summary(overrides + ["resolution=\(milliseconds)ms"]).total?.latencies)
      #expect(abs(weighted.p50.seconds - full.p50.seconds) < milliseconds / 1000)
      #expect(abs(weighted.p99.seconds - full.p99.seconds) < milliseconds / 1000)
    }
  }

  @Test func aLargeBundleBehindManySmallOnesIsAdmitted() throws {
    let load = "workload=[{mix: {read: 99, update: 1}, value: 1KiB, rate: 45000/s}]"
    #expect(try summary([load, "warmup=0s", "duration=15s"]).total?.failed == 0)
  }

  /// A limit that outlived the first surge would contain the second one early.
  @Test func aLimitIsLiftedAsWithoutWeights() throws {
    let overrides = [
      "duration=14s", "clients.read_from=leader", "group.leader=us-east-1",
      "workload=[{mix: {read: 99, update: 1}, value: 4KiB, rate: 200/s}, {from: 4s, rate: 18000/s}, {from: 10s, rate: 30000/s}]",
    ]
    // Many runs keep their limit, with or without weights, and then miss a fifth less. So the worst runs are compared.
    let misses = try ["auto", "none"].map { resolution in
      try (1...5).map {
        1 - (try #require(summary(overrides + ["resolution=\(resolution)", "seed=\($0)"]).withinSLO).value)
      }.sorted()[4]
    }
    #expect(abs(misses[0] / misses[1] - 1) < 0.1, "\(misses)")
  }

  /// The second observer's concurrency limit starts below the size of a bundle.
  @Test func aReplicaThatJoinsAnOverloadedSiteGetsItsShare() throws {
    let overrides = [
      "duration=26s", "warmup=22s", "fleet.observers={us-west-2: 2}", "spot.start_up=0s", "costs=none",
      "group={voters: {us-east-1: 2, eu-central-1: 1}, leader: us-east-1}",
      "workload=[{mix: {read: 99, update: 1}, rate: {us-west-2: 25000/s}, value: 4KiB, keys: {count: 50000}}]",
    ]
    #expect(try summary(overrides).withinSLO?.value == 1)
  }

  @Test(arguments: [
    ["workload[0].value=16KiB", "workload[0].rate=9000/s"],
    ["resources={preset: m5.large, cpu_per_operation: 200us}", "workload[0].rate=9000/s"],
    ["clients.sessions=128"],
  ])
  func aBottleneckHasTheSameThroughput(overrides: [String]) throws {
    let common = overrides + ["clients.read_from=leader", "warmup=6s", "duration=12s"]
    let (weighted, full) = (try Measurement(common), try Measurement(common + ["resolution=none"]))
    #expect(weighted.weights.read > 1 && weighted.weights.write > 1)
    #expect(full.completed < 6 * 5_500)
    #expect(isClose(weighted.completed, full.completed))
  }

  @Test func aQuietSiteHasAWeightOfItsOwn() throws {
    let busy = "workload[0].rate={us-east-1: 4000/s, us-west-2: 2000/s"
    let (without, with) = (try Measurement([busy + "}"]), try Measurement([busy + ", eu-central-1: 10/s}"]))
    let weights = Dictionary(grouping: with.records.filter { $0.kind == .read }, by: \.site.slot).mapValues {
      Set($0.map(\.weight))
    }
    #expect(weights[2] == [1] && weights[0]!.min()! > weights[1]!.max()!)
    #expect(with.events < 2 * without.events)
  }

  @Test func theMissesAfterAFollowersCrashAgree() throws {
    let scratch = try Scratch()
    let misses = try ["none", "auto"].map { resolution in
      let plan = try Self.plan([
        "workload[0]={mix: ycsb-b, rate: 9000/s, value: 1KiB}", "group.leader=us-east-1", "resolution=\(resolution)",
        "faults=[{at: 5s, crash: eu-central-1.0}]", "duration=9s", "record={latency: none, history: false}",
      ])
      let total = try #require(ExperimentRun(plan.spec, directory: scratch.path + "/" + resolution).run().summary.total)
      return Double(total.offered - total.good)
    }
    #expect(misses[0] > 1_000 && abs(misses[1] / misses[0] - 1) < 0.15, "\(misses)")
  }

  @Test func operationsAreSimulatedSinglyOnlyWhileALinkIsLossy() throws {
    let scratch = try Scratch()
    let plan = try Self.plan(["faults=[{at: 3s, link: {loss: 0.1%}, for: 1s}]", "duration=12s", "record.history=false"])
    _ = try ExperimentRun(plan.spec, directory: scratch.path + "/run").run()
    let rows = try CSVReader<LatencyRow>.readAll(path: scratch.path + "/run/latency.csv").rows
    #expect(rows.filter { (3.001..<4).contains($0.intended.seconds) }.allSatisfy { $0.weight == 1 })
    #expect(rows.filter { $0.intended.seconds > 11 }.allSatisfy { $0.weight > 10 })
  }

  @Test(arguments: [
    ("workload[0].mix=write-only", 9), ("workload[0].mix={read: 1, delete: 1}", 1), ("resolution=none", 1),
  ])
  func aLongRunWritesFewerKeysWhereTheyDoNotMatter(override: String, stride: Int) throws {
    let plan = try Self.plan(["duration=24h", "workload[0].value=4KiB", "workload[0].keys.count=250000", override])
    #expect(plan.weights.keyStride == stride)
  }

  /// A policy hands leadership only to a member that does not lag by more than a round trip of writes.
  @Test func aPolicySeesTheTrueLagOfMembers() throws {
    let scratch = try Scratch()
    let plan = try Self.plan([
      "workload[0].rate={us-west-2: 6000/s}", "group.leader=us-east-1", "duration=60s", "costs=none",
      "policy={name: follow-workload, epoch: 10s}", "record={latency: none, history: false}",
    ])
    let outcome = try ExperimentRun(plan.spec, directory: scratch.path + "/run").run()
    #expect(try plan.weights.write > 1 && rows(ElectionRow.self, outcome).last?.newSite == "us-west-2")
  }

  @Test func aSeedDeterminesTheRun() throws {
    #expect(try Measurement([]).fingerprint == Measurement([]).fingerprint)
  }

  @Test func aHistoryWithAFailoverIsCheckable() throws {
    let scratch = try Scratch()
    let plan = try Self.plan([
      "faults=[{at: 2s, crash: leader, restart_after: 3s}]", "record.checks=every-step", "group.snapshot_every=500",
      "group.keep_entries=100", "workload[0].mix={read: 80, scan: 5, update: 10, read-modify-write: 5}",
    ])
    #expect(plan.weights.read > 1 && plan.weights.write > 1)
    #expect(try ExperimentRun(plan.spec, directory: scratch.path + "/run").run().report.verdict == .pass)
  }

  @Test(arguments: [
    ("links.loss=0.01", "loss", false), ("workload=[{clients: 8}]", "closed loop", false),
    ("workload[0].rate=30/s", "long gaps", false),
    ("faults=[{at: 1s, link: {bandwidth: 1Mbps}}]", "on a link", false), ("world=local", "real nodes", false),
    ("workload[0].mix={read: 9, insert: 1}", "size of the state", true),
    ("clients.avoid_silent=0s", "avoid_silent", false),
    ("group.max_inflight=16", "max_inflight", true),
    ("faults=[{at: 1s, disk: leader, problem: slow, slower_by: 20ms}]", "group commit", true),
  ])
  func whatCannotBeWeightedIsExplained(override: String, reason: String, weightsReads: Bool) throws {
    let loaded = try SpecLoader.parse(Self.text, overrides: [override])
    let weights = try RunPlan(loaded.spec).weights
    #expect(weights.write == 1 && (weights.read > 1) == weightsReads)
    #expect((weights.resolution > .zero) == weightsReads)
    #expect(loaded.warnings.contains { $0.key == "resolution" && $0.message.contains(reason) })
  }

  @Test func automaticSamplingNamesTheWindowThatAHighWriteRateNeeds() throws {
    let text = Self.text.replacing("resolution: auto", with: "sampling: auto")
    #expect(try SpecLoader.parse(text, overrides: ["workload[0].rate=30/s"]).warnings.isEmpty)
    let rate = "workload[0].rate=60000/s"
    let warning = try #require(SpecLoader.parse(text, overrides: [rate]).warnings.first { $0.key == "sampling" })
    let window = try #require(warning.message.split(separator: " ").last)
    #expect(try Self.plan([rate, "group.max_inflight=\(window)"]).weights.write > 1)
  }

  @Test func aResolutionThatIsTooFineForTheRateIsNamed() throws {
    let rate = "workload[0].rate=2000/s"
    let warnings = try SpecLoader.parse(Self.text, overrides: [rate, "slo.read=20ms"]).warnings
    #expect(warnings.contains { $0.message.hasPrefix("reads") && $0.message.hasSuffix("a resolution of 400.0us") })
    #expect(try Self.plan([rate]).weights.read > 1)
  }

  @Test func theSameShareOfBoundedReadsWaitsForARefresh() throws {
    // Reads wait only if the bound is about as short as a round trip.
    let bounded = ["workload[0].read=bounded", "group.bounded_age=100ms", "duration=12s"]
    let shares = try ["none", "auto"].map {
      let run = try Measurement(bounded + ["resolution=\($0)"])
      let slow = run.records.filter { $0.kind == .read && $0.ended - $0.intended > .milliseconds(50) }
      return Double(slow.reduce(0) { $0 + $1.weight }) / run.completed
    }
    #expect(abs(shares[1] / shares[0] - 1) < 0.1)
  }

  @Test func onlyAutomaticSamplingWeightsByDefault() throws {
    var spec = try Self.plan(["sampling={epoch: 4s, window: 1s}"]).spec
    spec.resolution = nil
    #expect(try RunPlan(spec).weights == .unweighted)
    spec.sampling?.isAutomatic = true
    #expect(try RunPlan(spec).weights.resolution == .milliseconds(8))
  }

  @Test(arguments: ["0s", "-1ms", "fine", "5"])
  func anInvalidResolutionIsRejected(text: String) {
    #expect(throws: (any Error).self) { try Self.plan(["resolution=\(text)"]) }
  }
}
