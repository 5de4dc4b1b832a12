import ArgumentParser
import Foundation
import RaftExperiment
import RaftExperimentFuzzing

/// Runs `eraft fuzz --experiments --causes` with progress on standard error, and reports the result.
struct CausePrinter {
  let jobs: Int
  /// The output directory for specs whose cause was missed.
  let directory: String
  private let interruption = Interruption()

  func run(seeds: ClosedRange<UInt64>) -> CommandOutcome {
    let campaign = withProgress(of: seeds, until: interruption) {
      CauseCampaign.run(seeds: seeds, jobs: jobs, shouldStop: $0)
    }
    var outcome = CommandOutcome(output: [])
    for trial in campaign.trials {
      guard case .missed(let found) = trial.verdict else { continue }
      outcome.save(
        trial.yaml, as: "cause-\(trial.seed).yaml", in: directory, "planted \(trial.cause.rawValue), found \(found)")
    }
    var table = TextTable([.left("planted"), .right("named"), .right("missed"), .right("no effect")])
    for cause in PlantedCause.allCases {
      let (named, missed, skipped) = campaign.count(cause)
      table.add([cause.rawValue, "\(named)", "\(missed)", "\(skipped)"])
    }
    let ((named, missed, skipped), decoys) = (campaign.count(), campaign.trials.map(\.decoys))
    outcome.output += [
      table.text, "",
      "named in \(named) of \(named + missed) specs (\(CauseCampaign.requiredPercent) % required); "
        + "\(skipped) skipped for no effect (at most half allowed)",
      "decoy faults: \(decoys.reduce(0) { $0 + $1.kept }) in \(decoys.count { $0.kept > 0 }) specs; "
        + "\(decoys.reduce(0) { $0 + $1.dropped }) left out as not harmless",
    ]
    if interruption.wasAsked { outcome.output.append("interrupted") }
    outcome.code = interruption.wasAsked ? .unusable : campaign.holds ? .success : .violation
    return outcome
  }
}
