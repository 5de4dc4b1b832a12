import ArgumentParser
import RaftExperiment

/// `eraft plot RUN_OR_SWEEP...`: runs the analysis to draw figures. The analysis parses the options, `--help` included.
struct PlotCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "plot",
    abstract: "Draw the figures and tables of runs or sweeps.",
    helpNames: []
  )

  @Argument(
    parsing: .captureForPassthrough,
    help: ArgumentHelp("Run or sweep directories, and options.", valueName: "run-or-sweep"), completion: .directory)
  var arguments: [String] = []

  func run() throws { try Analysis.replaceThisProcess(arguments: ["plot"] + arguments) }
}
