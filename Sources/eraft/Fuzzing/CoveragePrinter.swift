import ArgumentParser
import Foundation
import RaftExperiment
import RaftExperimentFuzzing
import RaftTraces

/// Runs `eraft fuzz --experiments --sampling` with progress on standard error, and reports the result.
struct CoveragePrinter {
  let jobs: Int
  /// The output directory for specs whose plain run lies outside an interval.
  let directory: String
  private let interruption = Interruption()

  func run(seeds: ClosedRange<UInt64>) -> CommandOutcome {
    let coverage = withProgress(of: seeds, until: interruption) {
      IntervalCoverage.measure(seeds: seeds, jobs: jobs, shouldStop: $0)
    }
    var outcome = CommandOutcome(output: [])
    for pair in coverage.pairs { reportMisses(of: pair, into: &outcome) }
    outcome.errors += coverage.errors.sorted { $0.key < $1.key }.map { "seed \($0): \($1)" }
    let shares = coverage.pairs.map(\.simulatedShare).sorted()
    let median = Render.number(100 * (shares.dropFirst(shares.count / 2).first ?? 0), decimals: 0)
    outcome.output.append(
      "specs: \(shares.count); weighted: \(coverage.pairs.count(where: \.isWeighted)); "
        + "median share simulated: \(median) %")
    for metric in SampledPair.metrics {
      let count = coverage.count(metric)
      outcome.output.append("  \(metric.rawValue): covered in \(count.covered) of \(count.pairs)")
    }
    outcome.output.append(
      "costs off by over \(Int(100 * SampledPair.costTolerance)) %: \(coverage.pairs.count(where: \.isCostOff))")
    if interruption.wasAsked { outcome.output.append("interrupted") }
    outcome.code = interruption.wasAsked ? .unusable : coverage.holds ? .success : .violation
    return outcome
  }

  private func reportMisses(of pair: SampledPair, into outcome: inout CommandOutcome) {
    let path = "\(directory)/sampled-\(pair.seed).yaml"
    let misses = SampledPair.metrics.compactMap { metric -> String? in
      guard let miss = pair.comparisons[metric], !miss.isCovered || metric == .cost && pair.isCostOff else {
        return nil
      }
      return
        "  \(metric.rawValue): \(Float(miss.plain)) plain, \(Float(miss.estimate)) sampled "
        + "(\(Float(miss.interval.lowerBound)) to \(Float(miss.interval.upperBound)))"
    }
    guard !misses.isEmpty else { return }
    outcome.output += [path] + misses
    do {
      try ResultFile.write(pair.yaml.utf8, to: path)
    } catch {
      outcome.errors.append("\(path): cannot be written: \(ErrorText.reason(error))")
    }
  }
}
