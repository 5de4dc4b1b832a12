import ArgumentParser
import Foundation
import Raft
import RaftExperiment
import RaftExperimentFuzzing
import RaftFuzzing
import Synchronization

/// Runs `eraft fuzz --experiments` with progress on standard error, and reports the result.
struct ExperimentFuzzPrinter {
  private static let mostFailures = 10

  let jobs: Int
  /// Where shrunk specs are written.
  let directory: String
  let json: String?
  private let interruption = Interruption()

  func run(
    seeds: ClosedRange<UInt64>, mutant: ExperimentMutant?, property: ExperimentProperty? = nil, for limit: TimeSpan?
  ) -> CommandOutcome {
    if let problem = JSONFile.problem(writing: json) { return CommandOutcome(errors: [problem], code: .unusable) }
    let campaign = ExperimentCampaign(seeds: seeds, mutant: mutant, property: property, jobs: jobs)
    let report = run(campaign, for: limit, mostFailures: mutant == nil ? Self.mostFailures : 1)
    var outcome = CommandOutcome(output: ["specs: \(Render.count(report.seeds)); runs: \(Render.count(report.runs))"])
    let properties = campaign.properties
    for property in properties {
      let violated = report.failures.count { $0.property == property }
      outcome.output.append(
        "  \(property.rawValue): held for \(Render.count(report.held[property] ?? 0)), violated by \(violated)")
    }
    for failure in report.failures { save(failure, into: &outcome) }
    if interruption.wasAsked { outcome.output.append("interrupted") }
    if report.failures.count >= Self.mostFailures {
      outcome.output.append("stopped after \(Self.mostFailures) failures")
    }
    outcome.code =
      !report.failures.isEmpty ? .violation : interruption.wasAsked ? .unusable : mutant == nil ? .success : .violation
    let object: [String: Any] = [
      "seeds": report.seeds, "runs": report.runs, "interrupted": interruption.wasAsked,
      "held": Dictionary(uniqueKeysWithValues: properties.map { ($0.rawValue, report.held[$0] ?? 0) }),
      "failures": report.failures.map {
        ["seed": $0.seed, "property": $0.property.rawValue, "violation": "\($0.violation)"]
      },
    ]
    return FuzzPrinter(json: json).write(object, into: outcome)
  }

  /// A mutant is caught by a seed that fails with it, and passes without it.
  func runMutants(most: Int) -> CommandOutcome {
    if let problem = JSONFile.problem(writing: json) { return CommandOutcome(errors: [problem], code: .unusable) }
    var outcome = CommandOutcome()
    var caught: [String: Any] = [:]
    for mutant in ExperimentMutant.allCases {
      let failure = run(
        ExperimentCampaign(seeds: 1...UInt64(most), mutant: mutant, jobs: jobs), for: nil, mostFailures: 1
      ).failures.first
      if interruption.wasAsked { return CommandOutcome(output: outcome.output + ["interrupted"], code: .unusable) }
      if let failure, ExperimentCampaign(seeds: failure.seed...failure.seed).run().failures.isEmpty {
        caught[mutant.rawValue] = failure.seed
        outcome.output.append(
          "\(mutant.rawValue): caught by seed \(failure.seed), \(failure.property.rawValue): \(failure.violation.kind)")
      } else {
        let reason = failure.map { "seed \($0.seed) fails without it too" } ?? "escaped \(most) seeds"
        outcome.output.append("\(mutant.rawValue): \(reason)")
        outcome.code = .violation
      }
    }
    return FuzzPrinter(json: json).write(
      ["mutants": ExperimentMutant.allCases.count, "caught_by_seed": caught], into: outcome)
  }

  private func run(_ campaign: ExperimentCampaign, for limit: TimeSpan?, mostFailures: Int) -> ExperimentCampaign.Report
  {
    let began = ContinuousClock.now
    let total = limit == nil ? Double(campaign.seeds.count64) : nil
    let line = Mutex(CampaignLine(total: total, limit: limit?.seconds, isTerminal: isatty(STDERR_FILENO) == 1))
    let crashes = CrashReporter(jobs: jobs)
    let report = campaign.run(
      began: { crashes.began($0, $1, options: "--experiments", mutant: campaign.mutant?.rawValue) },
      shouldStop: { report in
        let seconds = (ContinuousClock.now - began) / .seconds(1)
        let progress = FuzzCampaign.Progress(
          seeds: report.seeds, failures: report.failures.count, lastFailure: report.failures.last?.seed)
        StandardError.write(line.withLock { $0.update(progress, seconds: seconds) })
        return interruption.wasAsked || progress.failures >= mostFailures || seconds >= limit?.seconds ?? .infinity
      })
    crashes.end()
    StandardError.write(line.withLock { $0.clear() })
    return report
  }

  private func save(_ failure: ExperimentFailure, into outcome: inout CommandOutcome) {
    StandardError.write("shrinking seed \(failure.seed)\n")
    var failure = failure
    failure.shrink { interruption.wasAsked }
    outcome.output += ["", "seed \(failure.seed), \(failure.property.rawValue): \(failure.violation)"]
    let path = "\(directory)/seed-\(failure.seed).yaml"
    do {
      try ResultFile.write(failure.yaml.utf8, to: path)
      outcome.output.append("  eraft run \(path)")
    } catch {
      outcome.output.append(failure.draft.yaml)
      outcome.errors.append("\(path): cannot be written: \(ErrorText.reason(error))")
    }
  }
}
