import ArgumentParser
import Foundation
import RaftExperiment
import RaftExperimentFuzzing

/// Runs `eraft fuzz --experiments --recovery` with progress on standard error, and reports the result.
struct RecoveryPrinter {
  let jobs: Int
  /// The output directory for specs that do not recover.
  let directory: String
  private let interruption = Interruption()

  func run(seeds: ClosedRange<UInt64>) -> CommandOutcome {
    let trials = withProgress(of: seeds, until: interruption) {
      RecoveryTrial.run(seeds: seeds, jobs: jobs, shouldStop: $0)
    }
    var outcome = CommandOutcome(output: [])
    for trial in trials {
      for (name, group) in [("elastic", trial.elastic), ("plain", trial.plain)] {
        guard case .failed(let reason) = group.outcome else { continue }
        outcome.save(group.yaml, as: "\(name)-\(trial.seed).yaml", in: directory, "\(trial.fault.rawValue): \(reason)")
        outcome.code = .violation
      }
    }
    var table = TextTable([
      .left("fault"), .left("group"), .right("recovered"), .right("failed"), .right("no capacity"), .right("p50 s"),
      .right("p90 s"), .right("max s"),
    ])
    for fault in RecoveryScenario.Fault.allCases + [nil] {
      let chosen = trials.filter { fault == nil || $0.fault == fault }
      table.add([fault?.rawValue ?? "all", "elastic"] + cells(chosen.map(\.elastic.outcome)))
      table.add(["", "plain"] + cells(chosen.map(\.plain.outcome)))
    }
    outcome.output.append(table.text)
    // A fault of the steady state would otherwise excuse every group.
    if trials.count(where: { $0.elastic.outcome == .lacksCapacity }) > max(1, trials.count / 10) {
      outcome.output.append("more than a tenth of the groups lack capacity")
      outcome.code = .violation
    }
    if interruption.wasAsked { (outcome.output, outcome.code) = (outcome.output + ["interrupted"], .unusable) }
    return outcome
  }

  private func cells(_ outcomes: [RecoveryTrial.Outcome]) -> [String] {
    let times = outcomes.compactMap { if case .recovered(let seconds) = $0 { seconds } else { nil } }.sorted()
    let skipped = outcomes.count { $0 == .lacksCapacity }
    let percentiles = [50, 90, 100].map { times.isEmpty ? "-" : "\(times[(times.count * $0 - 1) / 100])" }
    return [times.count, outcomes.count - times.count - skipped, skipped].map { "\($0)" } + percentiles
  }
}
