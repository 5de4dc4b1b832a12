import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftPolicies
import RaftTraces
import RaftWorkload

/// More bandwidth, more notice, another observer or a scaling policy does not lower goodput beyond noise.
struct MonotonicityCheck {
  /// Any change perturbs elections and arrivals. A loss counts if its mean over this many seeds exceeds the tolerance by
  /// three standard errors.
  private static let seeds: UInt64 = 6
  private static let tolerance = 0.02

  private let trial: Trial
  private let base: FinishedRun

  init(_ trial: Trial) throws {
    self.trial = trial
    base = try trial.run()
  }

  func check() throws -> Bool {
    let spec = base.spec
    var wider: SpecDraft = [:]
    for setting in trial.draft.settings where setting.value.hasSuffix("Mbps") {
      wider[setting.key] = Int(setting.value.prefix(while: \.isNumber)).map { "\($0 * 2)Mbps" }
    }
    var compared = [try compare("more bandwidth", better: wider)]
    if trial.draft["spot.revocation"] != nil, spec.shortestNotice < .seconds(30) {
      compared.append(try compare("more notice", better: ["spot.notice": "30s"]))
    }
    if spec.system.hasFleet, try Utilisation(base).hasSpareCapacity {
      let key = "fleet.observers.\(spec.sites[Int(spec.seed % UInt64(spec.sites.count))])"
      compared.append(
        try compare("another observer", better: [key: "\((trial.draft[key].flatMap { Int($0) } ?? 0) + 1)"]))
    }
    if spec.policy.choice != .none, spec.policy.choice.name != "follow-load" {
      // Scaling in gives up idle replicas, which would have masked a fault, or served stale reads of a dead group.
      let calm: SpecDraft = spec.faults.isEmpty ? [:] : ["faults": "[]"]
      let none: SpecDraft = ["policy": "{epoch: \(DurationText.format(spec.policy.epoch))}"]
      let readsStale = spec.workload.contains { $0.load.consistency == .local }
      if try !readsStale || ProgressCheck(trial.run(calm.applying(none))).quorumLostAt == nil {
        compared.append(try compare("the policy", worse: calm.applying(none), better: calm))
      }
    }
    return compared.contains(true)
  }

  /// Returns whether there was anything to compare.
  private func compare(_ treatment: String, worse: SpecDraft = [:], better: SpecDraft = [:]) throws -> Bool {
    guard worse != better else { return false }
    guard try loss(from: worse, to: better, seed: base.spec.seed) > Self.tolerance else { return true }
    // Under overload, a state transfer takes bandwidth from clients before the new node repays it.
    var conditions: SpecDraft = try Utilisation(base).hasSpareCapacity ? [:] : ["duration": "3min"]
    // Keys are unavailable while they move, for seconds. That must be a one-off cost: a policy that oscillates still fails.
    if try movesKeys(better), try !movesKeys(worse) { conditions = ["duration": "6min"] }
    // A group that only the control adds keeps serving its keys during a fault in the first one.
    if try movesKeys(worse), try !movesKeys(better) { conditions["faults"] = "[]" }
    let (worse, better) = (worse.applying(conditions), better.applying(conditions))
    // The first seed was chosen for its loss, so it is left out of the estimate.
    let losses = try (1...Self.seeds).map { try loss(from: worse, to: better, seed: base.spec.seed &+ $0) }
    let count = Double(losses.count)
    let mean = losses.reduce(0, +) / count
    let variance = losses.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / (count - 1)
    guard mean - 3 * (variance / count).squareRoot() > Self.tolerance else { return true }
    throw Violation(
      "\(treatment) lowers goodput",
      "by \((mean * 1_000).rounded() / 10) % over the next \(Self.seeds) seeds, from [\(worse.options)] to [\(better.options)]"
    )
  }

  private func movesKeys(_ changes: SpecDraft) throws -> Bool {
    try base.spec.system == .multiRaft
      && trial.run(changes).rows(ActionRow.self).contains { ["add-group", "remove-group"].contains($0.action) }
  }

  /// The drop in the share of operations that succeed within the SLO. Unlike their number, that does not count the
  /// milliseconds that a closed loop gains or loses with the placement of leaders and replicas.
  private func loss(from worse: SpecDraft, to better: SpecDraft, seed: UInt64) throws -> Double {
    func share(_ changes: SpecDraft) throws -> Double {
      let total = try trial.run(changes.applying(["seed": "\(seed)"])).outcome.summary.total
      return total.map { Double($0.good) / Double(max(1, $0.offered)) } ?? 0
    }
    return try share(worse) - share(better)
  }
}
