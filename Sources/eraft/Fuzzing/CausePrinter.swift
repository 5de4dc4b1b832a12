import ArgumentParser
import Foundation
import RaftExperiment
import RaftExperimentFuzzing
import RaftFuzzing
import Synchronization

/// Runs `eraft fuzz --experiments --causes` with progress on standard error, and reports the result.
struct CausePrinter {
  let jobs: Int
  /// The output directory for specs whose cause was missed.
  let directory: String
  private let interruption = Interruption()

  func run(seeds: ClosedRange<UInt64>) -> CommandOutcome {
    let campaign = measure(seeds)
    var outcome = CommandOutcome(output: [])
    for trial in campaign.trials { reportMiss(of: trial, into: &outcome) }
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

  private func measure(_ seeds: ClosedRange<UInt64>) -> CauseCampaign {
    let began = ContinuousClock.now
    let line = Mutex(CampaignLine(total: Double(seeds.count64), limit: nil, isTerminal: isatty(STDERR_FILENO) == 1))
    defer { StandardError.write(line.withLock { $0.clear() }) }
    return CauseCampaign.run(seeds: seeds, jobs: jobs) { finished in
      let progress = FuzzCampaign.Progress(seeds: finished, failures: 0, lastFailure: nil)
      StandardError.write(line.withLock { $0.update(progress, seconds: (ContinuousClock.now - began) / .seconds(1)) })
      return interruption.wasAsked
    }
  }

  private func reportMiss(of trial: CauseTrial, into outcome: inout CommandOutcome) {
    guard case .missed(let found) = trial.verdict else { return }
    let path = "\(directory)/cause-\(trial.seed).yaml"
    outcome.output.append("\(path): planted \(trial.cause.rawValue), found \(found)")
    do {
      try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
      try trial.yaml.write(toFile: path, atomically: true, encoding: .utf8)
    } catch {
      outcome.errors.append("\(path): cannot be written: \(ErrorText.reason(error))")
    }
  }
}
