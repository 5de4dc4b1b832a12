import Foundation
import Raft
import RaftExperiment
import RaftNetworkModel
import RaftTraces
import RaftVerification
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Random scale-outs on stock machines with default settings, each run with and without its joiners.
///
/// `ERAFT_SCALE_OUTS=200` runs that many seeds in place of the first six, and prints a line for each; `71..80` runs those seeds.
/// A failure prints its spec, for `eraft run`.
@Suite struct RandomScaleOutTests {
  private static let requested = ProcessInfo.processInfo.environment["ERAFT_SCALE_OUTS"].map { text in
    let bounds = text.split(separator: "..").map { UInt64($0)! }
    return (bounds.count > 1 ? bounds[0] : 1)...bounds[bounds.count - 1]
  }

  @Test(arguments: requested ?? 1...TestEffort.choose(short: 2, full: 6)) func joinersDoNoHarmAndAreReadyInTime(
    seed: UInt64
  ) throws {
    let scratch = try Scratch()
    var scenario = ScaleOut(seed: seed)
    try scenario.calibrate(in: scratch.path + "/pilot")

    let disturbed = try scenario.run(withJoiners: true, until: scenario.deadline, in: scratch.path + "/with")
    let ready = try rows(InstanceRow.self, disturbed).map { $0.ready?.seconds ?? .infinity }
    let spec = scenario.spec(withJoiners: true, until: scenario.deadline)
    try #require(ready.count == scenario.joiners.count && ready.max()! <= scenario.deadline, "\(ready)\n\(spec)")
    // Only the time of the scale-out counts, so that a long run does not dilute the harm.
    let window = ScaleOut.join..<max(ready.max()! + 2, ScaleOut.join + 10)
    let undisturbed = try scenario.run(withJoiners: false, until: window.upperBound, in: scratch.path + "/without")

    let (before, after) = (try latencies(undisturbed, in: window), try latencies(disturbed, in: window))
    let limit = 1.5 * before.sorted()[before.count * 99 / 100] + 20
    func missed(_ all: [Double]) -> Double { 100 * Double(all.count { $0 > limit }) / Double(all.count) }
    let (harm, took) = (missed(after) - missed(before), ready.max()! - ScaleOut.join)
    #expect(limit.isFinite && harm <= 1, "\(spec)")
    guard Self.requested != nil else { return }
    print(
      String(format: "scale-out %3d: harm %.2f %%, ready %.1f s, one copy %.1f s;", seed, harm, took, scenario.oneCopy),
      scenario)
  }

  /// In milliseconds; infinite for an operation that did not succeed.
  private func latencies(_ outcome: RunOutcome, in window: Range<Double>) throws -> [Double] {
    try rows(LatencyRow.self, outcome).filter { window.contains($0.intended.seconds) }
      .map { $0.outcome == .ok ? $0.latency.milliseconds : .infinity }
  }
}

/// A randomly drawn group, load and set of joiners.
private struct ScaleOut: CustomStringConvertible {
  /// When the joiners' nodes start, in seconds.
  static let join = 10.0
  /// Simulation cost grows with the rate, so values are made large enough to reach the load below this rate.
  private static let highestRate = 2_000.0

  private let seed: UInt64
  private let sites: [String]
  private let voters: [String]
  private let machine: MachineModel
  private let load: Double
  private let writeShare: Double
  private let valueBytes: Int
  private let stateBytes: Int
  private let readFrom: String
  private var rate: Double
  private(set) var joiners: [(site: String, isLearner: Bool)]

  init(seed: UInt64) {
    var random = RandomSource(seed: seed, stream: 0x5CA1E)
    func pick<Value>(_ values: [Value]) -> Value { values[Int(random.next(below: UInt64(values.count)))] }
    var regions = ["us-east-1", "us-west-2", "eu-west-1", "eu-central-1", "ap-northeast-1", "sa-east-1"]
    let sites = (0..<pick([1, 2, 3])).map { _ in regions.remove(at: pick(Array(regions.indices))) }
    let machine = pick(MachinePresets.all.map(\.model).filter { $0.egress != nil })
    let load = Double(pick(Array(10...65))) / 100
    let capacity = Double(machine.egress!.bitsPerSecond) / 8
    (self.seed, self.sites, self.machine, self.load) = (seed, sites, machine, load)
    voters = [sites[0]] + (1..<pick([3, 5])).map { _ in pick(sites) }
    writeShare = pick([0, 0.05, 0.5])
    valueBytes = pick([1, 4, 16, 64, 128].map { $0 << 10 }.filter { capacity * load / Double($0) <= Self.highestRate })
    stateBytes = pick(Array(1...400)) * 1_000_000
    readFrom = pick(["leader", "nearest"])
    joiners = (0..<pick(Array(1...9))).map { _ in (pick(sites), pick([false, false, false, true])) }
    rate = capacity * 0.1 / Double(valueBytes)
  }

  private var capacity: Double { Double(machine.egress!.bitsPerSecond) / 8 }

  /// The seconds that the spare bandwidth of the busiest NIC needs for one copy of the state.
  var oneCopy: Double { Double(stateBytes) / (capacity * (1 - load)) }

  /// Four times what one source needs for all joiners, plus 10 s.
  var deadline: Double { Self.join + 4 * Double(joiners.count) * oneCopy + 10 }

  var description: String {
    "\(machine.name) at \(load), \(writeShare) writes of \(valueBytes) B, \(stateBytes / 1_000_000) MB, reads from \(readFrom), "
      + "voters \(voters), joiners \(joiners.map { $0.site + ($0.isLearner ? " learner" : "") })"
  }

  /// Sets the rate that loads the busiest NIC as drawn.
  ///
  /// The leader sends every write to every learner for as long as it lives. A learner for which it has no capacity overloads it
  /// whatever the transfer does, so learners beyond 80 % of its NIC join as observers.
  mutating func calibrate(in directory: String) throws {
    // Long enough for 2,000 operations.
    let pilot = try run(withJoiners: false, until: 5 + max(5, 2_000 / rate), in: directory)
    let traffic = try rows(TrafficRow.self, pilot).filter {
      $0.start.seconds >= 5 && $0.end.seconds < pilot.summary.end.seconds - 4
    }
    let busiest = Dictionary(grouping: traffic, by: \.node).values.map { windows in
      Double(windows.reduce(0) { $0 + $1.counters.bytesOut }) / windows.reduce(0) { $0 + ($1.end - $1.start).seconds }
    }.max()!
    // The NIC also carries 52 bytes of headers for each 1,448.
    rate *= load * capacity / (busiest * 1_500 / 1_448)
    var leaderLoad = load
    for index in joiners.indices where joiners[index].isLearner {
      leaderLoad += rate * writeShare * Double(valueBytes) / capacity
      joiners[index].isLearner = leaderLoad <= 0.8
    }
  }

  func spec(withJoiners: Bool, until end: Double) -> String {
    func counts(_ names: [String]) -> String {
      "{"
        + sites.filter(names.contains).map { site in "\(site): \(names.count { $0 == site })" }.joined(separator: ", ")
        + "}"
    }
    let joining = withJoiners ? joiners : []
    let learners = joining.filter(\.isLearner).map { "{at: 0s, add: \($0.site), as: learner}" }
    let mix = writeShare == 0 ? "ycsb-c" : writeShare == 0.5 ? "ycsb-a" : "ycsb-b"
    return """
      seed: \(seed)
      name: scale-out
      duration: \(Int(end) + 8)s
      system: geo-raft
      sites: [\(sites.joined(separator: ", "))]
      group: {voters: \(counts(voters)), leader: \(sites[0])}
      resources: \(machine.name)
      costs: none
      fleet: {observers: \(counts(joining.filter { !$0.isLearner }.map(\.site))), instance: \(fleetInstance)}
      spot: {start_up: \(Int(Self.join))s}
      clients: {read_from: \(readFrom)}
      workload: [{mix: \(mix), rate: \(String(format: "%.3f", rate))/s, value: \(valueBytes)B, keys: {count: \(stateBytes / valueBytes)}}]
      faults: [\(learners.joined(separator: ", "))]
      record: {history: false}
      """
  }

  /// Runs until `end`, or until the joiners have been ready for a while.
  func run(withJoiners: Bool, until end: Double, in directory: String) throws -> RunOutcome {
    let spec = try SpecLoader.parse(spec(withJoiners: withJoiners, until: end)).spec
    let run = try ExperimentRun(spec, directory: directory)
    let outcome = try run.run(isInterrupted: {
      let instances = run.deployment.fleet.added.map(\.lifeCycle)
      guard withJoiners, instances.count == joiners.count, instances.allSatisfy({ $0.caughtUpAt != nil }) else {
        return false
      }
      return run.deployment.run.now.seconds > max(instances.map { $0.caughtUpAt!.seconds }.max()!, Self.join + 8) + 7
    })
    #expect(outcome.report.verdict == .pass, "\(self)")
    return outcome
  }

  /// The fleet can only be on types that have a price; the one without gets the nearest.
  private var fleetInstance: String { machine.name == "m5.xlarge" ? "m5.large" : machine.name }
}
