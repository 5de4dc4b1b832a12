import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// Under a lasting fault, the same run without a priority, a notice, a transfer or a replacement is not much more available, and
/// keeps no more copies.
///
/// Ordinary specs have no lasting faults, so this check draws a small group of its own.
struct VoluntaryStepCheck {
  /// About two elections.
  private static let tolerance = TimeSpan.seconds(5)
  private static let sites = ["us-east-1", "us-east-2", "us-west-2", "ca-central-1", "eu-west-1"]

  let trial: Trial

  func check() throws -> Bool {
    guard let seed = trial.load()?.spec.seed else { return false }
    let (scenario, step) = Self.scenario(seed: seed)
    let own = trial.sibling(scenario)
    // The trial owns the directory of the runs.
    defer { withExtendedLifetime(own) {} }
    let (with, without) = (try own.run(step).outcome, try own.run().outcome)
    let spec = scenario.applying(step).yaml.split(separator: "\n").joined(separator: ", ")
    if with.summary.unavailable > without.summary.unavailable + Self.tolerance {
      throw Violation(
        "a voluntary step costs availability",
        "unavailable for \(with.summary.unavailable) instead of \(without.summary.unavailable), in \(spec)")
    }
    if with.remarks.contains(where: { $0.is(.dataLost) }), !without.remarks.contains(where: { $0.is(.dataLost) }) {
      throw Violation("a voluntary step costs a copy", "data is lost only with \(step.options), in \(spec)")
    }
    return true
  }

  /// A group with a lasting fault, which loses its leader's disk at the very end; and the settings that add the step.
  private static func scenario(seed: UInt64) -> (draft: SpecDraft, step: SpecDraft) {
    var random = RandomSource(seed: seed, stream: 0x57E9)
    let (count, witnesses, quorum) = random.pick([
      (3, 0, "majority"), (3, 1, "majority"), (5, 0, "majority"), (5, 0, "2"), (5, 2, "majority"),
    ])
    let sites = random.pick(count, of: Self.sites)
    let (home, others) = (sites[0], Array(sites.dropFirst()))
    let full = sites.dropLast(witnesses)
    func counts(_ sites: some Sequence<String>) -> String { "{\(sites.map { "\($0): 1" }.joined(separator: ", "))}" }
    let some = random.pick(random.pick([1, 2, 3]), of: others)
    let rest = others.filter { !some.contains($0) }
    var faults = [
      "at: 5s, crash: [\(some.prefix(count / 2).joined(separator: ", "))]",
      "every: 1s, from: 5s, pause: \(some[0]).0, for: 300ms", "at: 5s, disk: \(some[0]).0, problem: stall",
    ]
    if !rest.isEmpty {
      faults.append("at: 5s, partition: [[\(some.joined(separator: ", "))], [\(rest.joined(separator: ", "))]]")
    }
    var draft: SpecDraft = [
      "name": "voluntary", "seed": "\(seed)", "duration": "50s", "sites": "[\(sites.joined(separator: ", "))]",
      "group.voters": counts(full), "group.commit_quorum": quorum, "group.leader": home, "group.snapshot_every": "50",
      "group.keep_entries": "5", "spot.start_up": "1s", "record": "{history: false, latency: none}",
      "workload": "[{sites: [\(home)], mix: write-only, rate: 10/s, keys: {count: 20}}]",
      "faults[0]": "{\(random.pick(faults))}", "faults[1]": "{at: 49s, revoke: leader}",
    ]
    if witnesses > 0 { draft["group.witnesses"] = counts(sites.suffix(witnesses)) }
    let target = random.pick(Array(full.dropFirst()))
    switch random.next(below: 4) {
    case 0:
      // The preferred voter returns once the fault has begun.
      draft["faults[2]"] = "{at: 1s, crash: \(home).0, restart_after: 10s}"
      return (draft, ["group.overrides": "[{nodes: \(home), priority: 2}]"])
    case 1: return (draft, ["faults[2]": "{at: 15s, revoke: leader, notice: 60s}"])
    case 2: return (draft, ["faults[2]": "{at: 15s, transfer: \(target).0}"])
    default: return (draft, ["faults[2]": "{at: 15s, replace: \(random.pick(sites)).0}"])
    }
  }
}
