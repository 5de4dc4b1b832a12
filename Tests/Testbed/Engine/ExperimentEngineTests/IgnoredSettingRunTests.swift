import Foundation
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import Testing

/// A setting gets a warning exactly if it leaves the traces unchanged.
@Suite struct IgnoredSettingRunTests {
  private static let spec = """
    name: settings
    duration: 5s
    sites: [us-east-1, us-west-2]
    links: {jitter: {model: normal, deviation: 1ms}}
    group: {voters: {us-east-1: 2, us-west-2: 1}, leader: us-west-2}
    workload: [{mix: ycsb-a, rate: 60/s, keys: {count: 50}}]
    """

  private static let fleet = ["system=geo-raft", "spot.start_up=0s"]
  private static let observer = fleet + ["fleet.observers={us-east-1: 1}"]
  private static let secretary = fleet + ["fleet.secretaries={us-east-1: 1}"]
  private static let revocation = "spot.revocation={model: trace, replays: availability, steps: [[0s, 1], [3s, 0]]}"
  private static let revoked = observer + [revocation]
  private static let scaling =
    fleet + ["policy={name: reactive, epoch: 1s, high: 1ppm, low: 0}", "clients.read_from=nearest"]
  private static let oneNode = ["sites=[us-west-2]", "group.voters={us-west-2: 1}"]
  private static let closed = ["workload=[{clients: 2}]"]
  private static let writes = ["workload[0].mix=write-only", "record.history=false"]
  private static let price = "spot.price={model: constant, usd_per_hour: 0.001}"

  private static let cases: [(setting: String, ignoredWith: [String], usedWith: [String])] = [
    ("zones=2", ["costs=none"], []),
    ("links.duplication=50%", [], ["faults=[{at: 1s, link: {ordering: unordered}}]"]),
    ("links.loss=10%", oneNode, []),
    ("links.loss=20%", ["links.overrides=[{loss: 0}]"], ["links.overrides=[{from: us-east-1, loss: 0}]"]),
    ("links.queue_limit=1B", [], ["links.bandwidth=1Mbps"]),
    ("links.congestion=none", ["links.ordering=unordered", "links.loss=5%"], ["links.loss=5%"]),
    ("group.market=spot", ["costs=none"], []),
    ("group.max_inflight=1", oneNode, []),
    ("group.max_batch_bytes=1B", oneNode, ["start=cold"]),
    ("group.read_batch=90ms", ["workload[0].read=local"], ["workload[0].mix={read-modify-write: 1}"]),
    ("group.read_index_interval=90ms", secretary, observer),
    ("group.read_index_interval=90ms", [], ["clients.read_from=nearest"]),
    ("group.bounded_age=1ms", observer, ["workload[0].read=bounded"]),
    ("group.relay.acknowledgements=carried", observer, secretary),
    ("group.relay.timeout=30ms", observer, secretary),
    ("fleet.capacity=1", observer, secretary),
    ("fleet.feed=leader", secretary, observer),
    ("fleet.instance=t3.micro", fleet, observer),
    ("fleet.market=on-demand", fleet + ["policy={name: target-tracking, epoch: 1s}"], scaling),
    ("fleet.drain=2s", observer, revoked),
    (revocation, observer + ["fleet.market=on-demand"], observer),
    (revocation, scaling + ["fleet.market=on-demand"], scaling),
    (price, observer + ["costs=none"], revoked + ["costs=none"]),
    (price, observer + ["spot.pools=[{price: {model: catalog}}]"], observer),
    ("spot.notice=100ms", scaling, revoked),
    ("spot.notice_lost=1", revoked + ["spot.notice=none"], revoked),
    ("spot.start_up=1s", ["group.market=spot", "costs={}"], ["faults=[{at: 1s, add: us-east-1}]"]),
    ("spot.pools=[{instance: t3.micro}]", fleet, scaling + ["fleet.market=on-demand"]),
    ("policy.epoch=1s", [], fleet),
    ("policy.instances=1", observer, scaling),
    ("costs.provider=gcp", fleet, observer + ["spot.price={model: recorded, steps: [[0s, 0.01], [2s, 0.02]]}"]),
    ("costs.transfer=false", oneNode + fleet, fleet),
    ("workload[0].think=9ms", [], closed),
    ("workload[0].arrival=constant", closed, []),
    ("workload[0].read=local", writes, []),
    ("workload[0].value=1KiB", ["workload[0].mix={increment: 1, read: 1}"], ["workload[0].mix=ycsb-c"]),
    ("workload[0].keys.distribution=uniform", ["workload[0].mix={insert: 1}"], []),
    ("clients.sessions=1", closed, []),
    ("clients.longest_scan=2", [], ["workload[0].mix=ycsb-e"]),
    ("clients.read_from=nearest", writes, []),
    ("slo.read=1us", writes, []),
    ("slo.write=1us", ["workload[0].mix=ycsb-c"], []),
  ]

  @Test(arguments: cases) func warningsAgreeWithTraces(setting: String, ignoredWith: [String], usedWith: [String])
    throws
  {
    for (context, isIgnored) in [(ignoredWith, true), (usedWith, false)] {
      let before = try SpecLoader.parse(Self.spec, overrides: context).spec
      let after = try SpecLoader.parse(Self.spec, overrides: context + [setting]).spec
      let isWarned = after.ignoredSettings.contains { setting.hasPrefix($0.key + "=") }
      let isUnchanged = try traces(before) == traces(after)
      #expect(isWarned == isIgnored)
      #expect(isUnchanged == isIgnored)
    }
  }

  private func traces(_ spec: ExperimentSpec) throws -> [String: Data] {
    let scratch = try Scratch()
    _ = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    return try files(scratch.path + "/run").filter { $0.key != "manifest.json" }
  }
}
