import ArgumentParser
import Foundation
import RaftExperiment

/// `eraft report RUN_OR_SWEEP...`: runs the analysis to write a one-page report on runs and sweeps.
struct ReportCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "report",
    abstract: "Write an HTML report on runs or sweeps.",
    discussion: """
      A run's report has the verdict, time series, a replay on a map, tables, the spec and the command to rerun it. \
      A sweep's report has the table of runs, and each policy's actions and cost. The report on `eraft reproduce` \
      has the claims.

      Exit codes: 0 the report was written and its path printed; 2 it could not be written.
      """
  )

  @Argument(
    help: ArgumentHelp(
      "Run directories, or the output directory of a sweep, an evaluation or `eraft reproduce`.",
      valueName: "run-or-sweep"),
    completion: .directory)
  var directories: [String]

  @Option(
    help: ArgumentHelp("The output file; by default report.html in the first directory.", valueName: "file"),
    completion: .file(extensions: ["html"]))
  var out: String?

  @Option(help: ArgumentHelp("Show and count only the time from here on, on the run's clock.", valueName: "duration"))
  var from: String?

  @Option(help: ArgumentHelp("Show and count only the time before this.", valueName: "duration"))
  var to: String?

  @OptionGroup var measurement: MeasurementOptions

  func run() throws { try Analysis.replaceThisProcess(arguments: arguments) }

  /// The arguments for the analysis.
  var arguments: [String] {
    let options = Analysis.options(["--out": [out], "--from": [from], "--to": [to]])
    return ["report"] + options + measurement.arguments + ["--"] + directories
  }
}
