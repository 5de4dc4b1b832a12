import Foundation
import RaftExperiment
import RaftFuzzing
import Synchronization

/// Shows a campaign's progress on standard error. The campaign passes its number of finished seeds to `shouldStop`.
func withProgress<Result>(
  of seeds: ClosedRange<UInt64>, until interruption: Interruption,
  _ campaign: (_ shouldStop: @escaping @Sendable (Int) -> Bool) -> Result
) -> Result {
  let began = ContinuousClock.now
  let line = Mutex(CampaignLine(total: Double(seeds.count64), limit: nil, isTerminal: isatty(STDERR_FILENO) == 1))
  defer { StandardError.write(line.withLock { $0.clear() }) }
  return campaign { finished in
    let progress = FuzzCampaign.Progress(seeds: finished, failures: 0, lastFailure: nil)
    StandardError.write(line.withLock { $0.update(progress, seconds: (ContinuousClock.now - began) / .seconds(1)) })
    return interruption.wasAsked
  }
}

extension CommandOutcome {
  /// Writes the spec of a seed that failed, and reports its path with the finding.
  mutating func save(_ yaml: String, as name: String, in directory: String, _ finding: String) {
    let path = "\(directory)/\(name)"
    output.append("\(path): \(finding)")
    do {
      try ResultFile.write(yaml.utf8, to: path)
    } catch {
      errors.append("\(path): cannot be written: \(ErrorText.reason(error))")
    }
  }
}
