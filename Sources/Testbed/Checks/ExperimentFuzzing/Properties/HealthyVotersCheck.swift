import Raft
import RaftExperiment
import RaftPolicies
import RaftTraces

/// When the leader fails, a policy that watches health replaces no other voter as unhealthy.
struct HealthyVotersCheck {
  let trial: Trial

  func check() throws -> Bool {
    guard let spec = trial.load()?.spec, spec.system != .multiRaft else { return false }
    var random = RandomSource(seed: spec.seed, stream: 0x4EA1)
    let failure = random.pick(["crash: leader", "pause: leader, for: 8s", "crash: leader, restart_after: 5s"])
    // A second failure prolongs the time without a leader.
    let second = random.pick(["", "{at: 9s, crash: follower, restart_after: 6s}, "])
    let changes: SpecDraft = [
      "policy": "{name: \(random.pick(["autopilot", "follow-workload", "risk-aware"])), epoch: 1s}",
      "faults": "[\(second){at: 9s, \(failure)}]", "sampling": "none", "spot": "{start_up: 1s}",
    ]
    guard trial.load(changes) != nil else { return false }
    let run = try trial.run(changes)
    let faulty = try run.rows(FaultRow.self).compactMap(\.resolved)
    for action in try run.rows(ActionRow.self) where action.action == "replace-voter" {
      guard action.reason.hasSuffix("unhealthy"), let voter = action.target?.split(separator: " ").first,
        !faulty.contains(String(voter))
      else { continue }
      throw Violation(
        "a voter without a fault is replaced as unhealthy", "\(voter) at \(action.at.seconds) s with \(changes.options)"
      )
    }
    return !faulty.isEmpty
  }
}
