import ArgumentParser
import Dispatch
import Foundation
import RaftTraces
import RaftVerification

/// `eraft check RUN_DIR`: checks the files of a run against its manifest and against each other, and its history for
/// linearizability.
struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Recheck a run's checksums, metrics and history.",
    discussion: """
      Recomputes every derived file according to docs/reference/metrics.md and reports the first row that differs. \
      Metrics derived from operations can be recomputed only if latency.csv has every operation (record.latency: \
      all); anything that was skipped is listed.

      Exit codes: 0 the files are intact and consistent with the raw data, and the history is linearizable; 1 one \
      of these checks failed, or the run itself failed; 2 inconclusive, because files are missing, corrupt or \
      truncated, or the search was abandoned.
      """
  )

  @Argument(help: "The run directory.", completion: .directory)
  var directory: String

  func run() throws {
    var line = StatusLine(isTerminal: isatty(STDERR_FILENO) == 1)
    let began = DispatchTime.now().uptimeNanoseconds
    let outcome = RunCheck(directory: directory).outcome { read, total in
      let seconds = Double(DispatchTime.now().uptimeNanoseconds - began) / 1e9
      StandardError.write(line.update(wallSeconds: seconds) { Self.progress(read, of: total) })
    }
    StandardError.write(line.clear())
    try outcome.deliver()
  }

  private static func progress(_ read: Int, of total: Int) -> String {
    "\(total > 0 ? min(100, 100 * read / total) : 0) %: \(Render.count(read)) of \(Render.count(total)) operations"
  }

  func outcome() -> CommandOutcome { RunCheck(directory: directory).outcome() }
}
