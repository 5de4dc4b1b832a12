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
  private static let (eventStart, eventEnd, allowance, observed) = (6, 9, 10, 10)
  private static let leastShare = 0.85
  /// Beyond the capacity of every group that is drawn.
  private static let saturatingRate = 2_000

  let trial: Trial

  func check() throws -> Bool {
    guard let seed = trial.load()?.spec.seed else { return false }
    var random = RandomSource(seed: seed, stream: 0x600D)
    let (group, sites) = Self.group(seed: seed, &random)
    let own = trial.sibling(group)
    // The trial owns the directory of the runs.
    defer { withExtendedLifetime(own) {} }
    let pilot = try own.run(["duration": "13s", "workload[0].rate": "\(Self.saturatingRate)/s"])
    let rate = Int(try Self.goodput(of: pilot, in: 8..<12) * random.pick([0.7, 0.9, 1, 1.2, 2, 3]))
    guard rate > 0 else { throw Violation("overload leaves no goodput", Self.line(group)) }

    var calm: SpecDraft = ["workload[0].rate": "\(rate)/s"]
    let event = calm.applying(Self.event(rate: rate, sites: sites, &random))
    let disturbed = try own.run(event)
    let elections = try disturbed.rows(ElectionRow.self)
    if disturbed.spec.system != .multiRaft {
      calm["group.leader"] = elections.last?.newSite ?? sites[0]
    } else if let moved = elections.last(where: { $0.group == elections[0].group }), moved.newSite != sites[0] {
      calm["faults"] = "[{at: 500ms, transfer: \(moved.newLeader)}]"
    }
    let start = Self.eventEnd + Self.allowance
    let after = try Self.goodput(of: disturbed, in: start..<start + Self.observed)
    let usual = try Self.goodput(of: own.run(calm), in: start..<start + Self.observed)
    guard after < Self.leastShare * usual else { return true }
    throw Violation(
      "goodput does not return",
      "\(Int(after))/s instead of \(Int(usual))/s from \(start) s on, in \(Self.line(group.applying(event)))")
  }

  /// A group whose CPUs, NICs, disks or links carry a few hundred operations per second.
  private static func group(seed: UInt64, _ random: inout RandomSource) -> (draft: SpecDraft, sites: [String]) {
    let sites = random.pick(3, of: SpecGenerator.regions)
    let voters = zip(sites, random.pick([[1, 1, 1], [1, 2, 2]])).map { "\($0): \($1)" }
    let system = random.pick(["raft", "multi-raft", "geo-raft"])
    var draft: SpecDraft = [
      "name": "goodput", "seed": "\(seed)", "system": system, "sites": "[\(sites.joined(separator: ", "))]",
      "duration": "\(eventEnd + allowance + observed + 1)s", "group.voters": "{\(voters.joined(separator: ", "))}",
      "clients.read_from": random.pick(["leader", "nearest"]), "slo": random.pick(["{}", "{read: 1s, write: 1s}"]),
      "workload[0].mix": random.pick(["ycsb-a", "ycsb-b", "write-only"]), "workload[0].rate": "1/s",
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
    let rows = try run.rows(AvailabilityRow.self).filter {
      $0.site == "all" && $0.operation == "all" && seconds.contains(Int($0.start.seconds))
    }
    return rows.reduce(0) { $0 + Double($1.offered) * ($1.withinSLO?.value ?? 0) } / Double(seconds.count)
  }

  private static func line(_ draft: SpecDraft) -> String { draft.yaml.split(separator: "\n").joined(separator: ", ") }
}
