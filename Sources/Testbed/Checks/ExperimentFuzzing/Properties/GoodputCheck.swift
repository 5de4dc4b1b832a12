import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftPolicies
import RaftTraces

/// Soon after a burst or a change of leader, goodput is that of an undisturbed run with the same leader.
///
/// Ordinary specs are rarely near their capacity, so this check draws a small group of its own, and measures its capacity first.
struct GoodputCheck {
  /// In seconds. Every event is over by `eventEnd`.
  private static let (eventStart, eventEnd, observed) = (6, 9, 10)
  /// The seconds after which goodput is compared. The second time is for a replica that lags on a full link or NIC: it gains only an
  /// eighth of a second each second, and an election with its backlog can leave it 6 s behind.
  private static let allowances = [10, 60]
  private static let leastShare = 0.85

  let trial: Trial

  func check() throws -> Bool {
    guard let seed = trial.load()?.spec.seed else { return false }
    var random = RandomSource(seed: seed, stream: 0x600D)
    let (group, sites) = Self.group(seed: seed, &random)
    let own = trial.sibling(group)
    // The trial owns the directory of the runs.
    defer { withExtendedLifetime(own) {} }
    let rate = max(1, Int(try Self.capacity(of: own) * random.pick([0.7, 0.9, 1, 1.2, 2, 3])))
    let event = Self.event(rate: rate, sites: sites, &random)
    var shortfall = ""
    for allowance in Self.allowances {
      let seconds = Self.eventEnd + allowance..<Self.eventEnd + allowance + Self.observed
      let load: SpecDraft = ["duration": "\(seconds.upperBound + 1)s", "workload[0].rate": "\(rate)/s"]
      let disturbed = try own.run(load.applying(event))
      let calm = try own.run(load.applying(Self.leadership(after: disturbed, home: sites[0])))
      let (after, usual) = (try Self.goodput(of: disturbed, in: seconds), try Self.goodput(of: calm, in: seconds))
      if usual > 0, after >= Self.leastShare * usual { return true }
      let spec = group.applying(load).applying(event).yaml.split(separator: "\n").joined(separator: ", ")
      shortfall = "\(Int(after))/s instead of \(Int(usual))/s from \(seconds.lowerBound) s on, in \(spec)"
    }
    throw Violation("goodput does not return", shortfall)
  }

  /// The throughput of a closed loop, which overload control does not limit.
  private static func capacity(of trial: Trial) throws -> Double {
    let pilot = try trial.run(["duration": "10s", "workload[0].clients": "60"])
    return Double(try totals(of: pilot, in: 4..<9).reduce(0) { $0 + $1.ok }) / 5
  }

  /// The settings that give a run, from its start, the leader that another one ends with.
  private static func leadership(after run: FinishedRun, home: String) throws -> SpecDraft {
    let elections = try run.rows(ElectionRow.self)
    guard let last = elections.last(where: { $0.group == elections[0].group }), last.newSite != home else { return [:] }
    // Under overload a later transfer can fail, because its target lags.
    return run.spec.system == .multiRaft
      ? ["faults": "[{at: 0s, transfer: \(last.newLeader)}]"] : ["group.leader": last.newSite]
  }

  /// A group whose CPUs, NICs, disks or links carry a few hundred operations per second.
  private static func group(seed: UInt64, _ random: inout RandomSource) -> (draft: SpecDraft, sites: [String]) {
    let sites = random.pick(3, of: SpecGenerator.regions)
    let voters = zip(sites, random.pick([[1, 1, 1], [1, 2, 2]])).map { "\($0): \($1)" }
    let system = random.pick(["raft", "multi-raft", "geo-raft"])
    var draft: SpecDraft = [
      "name": "goodput", "seed": "\(seed)", "system": system, "sites": "[\(sites.joined(separator: ", "))]",
      "group.voters": "{\(voters.joined(separator: ", "))}",
      "clients.read_from": random.pick(["leader", "nearest"]), "slo": random.pick(["{}", "{read: 1s, write: 1s}"]),
      "workload[0].mix": random.pick(["ycsb-a", "ycsb-b", "write-only"]),
      "workload[0].value": "4KiB", "workload[0].keys": "{count: 100, distribution: uniform}", "costs": "none",
      "record": "{history: false, latency: none}",
    ]
    let (key, values) = random.pick([
      ("resources.cpu_per_operation", ["3ms", "6ms"]), ("resources.egress", ["10Mbps", "20Mbps"]),
      ("resources.disk_throughput", ["2Mbps", "4Mbps"]), ("links.bandwidth", ["4Mbps", "8Mbps"]),
    ])
    draft[key] = random.pick(values)
    if system == "multi-raft" { draft["group.count"] = "3" } else { draft["group.leader"] = sites[0] }
    if system == "geo-raft" {
      let counts = "{\(sites.dropFirst().map { "\($0): 1" }.joined(separator: ", "))}"
      draft["fleet"] = "{market: on-demand, secretaries: \(counts), observers: \(counts)}"
    }
    return (draft, sites)
  }

  private static func event(rate: Int, sites: [String], _ random: inout RandomSource) -> SpecDraft {
    random.pick([
      ["faults": "[{at: \(eventStart)s, crash: leader, restart_after: 2s}]"],
      ["faults": "[{at: \(eventStart)s, transfer: \(sites[1]).0}]"],
      [
        "workload[1]": "{from: \(eventStart)s, rate: \(4 * rate)/s}",
        "workload[2]": "{from: \(eventEnd)s, rate: \(rate)/s}",
      ],
    ])
  }

  /// Of the operations that start in these seconds, those per second that succeed within the SLO.
  private static func goodput(of run: FinishedRun, in seconds: Range<Int>) throws -> Double {
    try totals(of: run, in: seconds).reduce(0) { $0 + Double($1.offered) * ($1.withinSLO?.value ?? 0) }
      / Double(seconds.count)
  }

  private static func totals(of run: FinishedRun, in seconds: Range<Int>) throws -> [AvailabilityRow] {
    try run.rows(AvailabilityRow.self).filter {
      $0.site == "all" && $0.operation == "all" && seconds.contains(Int($0.start.seconds))
    }
  }
}
