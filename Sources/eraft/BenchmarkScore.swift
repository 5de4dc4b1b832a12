import Foundation
import RaftBase
import RaftExperiment

/// The score of a run of a benchmark scenario, which is a spec next to a `suite.toml`.
struct BenchmarkScore {
  private let suite: String

  /// Nil for any other spec.
  init?(spec path: String) {
    suite = URL(fileURLWithPath: path).deletingLastPathComponent().path
    guard FileManager.default.fileExists(atPath: "\(suite)/suite.toml") else { return nil }
  }

  /// Has the analysis score a complete run and write its `losses.csv`. A run that cannot be scored is still a valid run.
  func report(on directory: String, by analysis: Analysis?) -> CommandOutcome {
    func warning(_ reason: String) -> CommandOutcome {
      CommandOutcome(errors: ["eraft: warning: the run has no score: \(reason)"])
    }
    guard let analysis else { return warning(String(Analysis.refusal.trimmingPrefix("eraft: "))) }
    let arguments = ["score", "--eraft=\(CurrentExecutable.path)", "--suite=\(suite)", "--", directory]
    do {
      let scored = try ChildProcess.run(analysis.command + arguments, leadsGroup: false)
      guard scored.end == .exit(code: 0) else {
        return warning(String(Render.trimmed(scored.errors).trimmingPrefix("error: ")))
      }
      let notes = scored.errors.split(separator: "\n").filter { $0.hasPrefix("eraft: note: ") }.map(String.init)
      return CommandOutcome(output: ["", Render.trimmed(scored.output)], errors: notes)
    } catch {
      return warning("\(error)")
    }
  }
}
