import Raft
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Under a constant load, at constant prices and without failures, a policy stops changing its fleet back and forth.
struct SettlingCheck {
  /// A fleet may overshoot while it serves a backlog, shrink, and correct that once.
  private static let mostReversals = 2

  let trial: Trial

  func check() throws -> Bool {
    let draft = trial.draft
    guard let spec = trial.load()?.spec, let rate = draft["workload[0].rate"],
      (SpecGenerator.sizingPolicies + SpecGenerator.baselines).contains(spec.policy.choice.name)
    else { return false }
    var steady: SpecDraft = [
      "duration": "3min", "policy.epoch": "10s", "faults": "[]", "spot": "{start_up: 1s}", "sampling": "none",
      "workload[0].arrival": "constant", "record": "{latency: none, history: false}",
    ]
    if spec.workload.count > 1 { steady["workload[1]"] = "{from: 1s, rate: \(rate)}" }
    if spec.system.hasFleet, spec.seed.isMultiple(of: 2) { steady = steady.applying(Self.busyLeader(in: spec)) }
    guard trial.load(steady) != nil else { return false }
    let changes = try trial.run(steady).rows(MembershipRow.self).filter { $0.at > Instant.zero + .seconds(10) }
    for role in [NodeRole.secretary, .observer, .learner] {
      for site in spec.sites {
        let isGrowth = changes.filter { $0.role == role && $0.site == site && $0.change != .addVoter }
          .filter { row in !changes.contains { $0.node == row.node && $0.change == .addVoter } }
          .map { $0.change == .hire || $0.change == .addLearner }
        let reversals = zip(isGrowth, isGrowth.dropFirst()).count { $0 != $1 }
        guard reversals > Self.mostReversals else { continue }
        throw Violation(
          "the number of \(role.rawValue) nodes oscillates", "\(reversals) reversals at \(site) with \(steady.options)")
      }
    }
    return true
  }

  /// Writes whose copies take 60 to 110 % of the leader's NIC, which ordinary specs rarely have.
  private static func busyLeader(in spec: ExperimentSpec) -> SpecDraft {
    var random = RandomSource(seed: spec.seed, stream: 0x5E77)
    let (writesPerSecond, valueBits, copies) = (10, 8 * 4_096, 3 * spec.sites.count - 1)
    let egress = writesPerSecond * valueBits * copies * 100 / random.pick([60, 75, 90, 110])
    return [
      "group": "{voters: {\(spec.sites.map { "\($0): 3" }.joined(separator: ", "))}}", "fleet": "{instance: c5.large}",
      "resources": "{preset: c5.large, egress: \(egress)bps}",
      "workload":
        "[{sites: [\(spec.sites[0])], rate: \(writesPerSecond)/s, arrival: constant, mix: {update: 1}, value: 4KiB, keys: {count: 10}}]",
    ]
  }
}
