import ArgumentParser
import RaftBase
import RaftExperiment

/// `eraft twin RUN`: repeats a run of real processes in the simulator, through the analysis package, which runs this program.
struct TwinCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "twin",
    abstract: "Simulate a real run again, and compare the two.",
    discussion: """
      The twin has the run's spec and seed, and its measured round trips, boot times, rejections, revocations and prices. \
      The policy decides again. Prints both runs' results and instances, and draws them side by side in the twin's \
      figures/. Exit codes: 0 success, whatever the differences; 1 the twin failed a check; 2 invalid input.
      """
  )

  @Argument(help: ArgumentHelp("The directory of a run of real processes.", valueName: "run"), completion: .directory)
  var directory: String

  @Option(help: ArgumentHelp("The twin's directory; by default RUN-twin.", valueName: "dir"), completion: .directory)
  var out: String?

  @OptionGroup var figures: FigureOptions

  func run() throws {
    let options = Analysis.options(["--eraft": [CurrentExecutable.path], "--out": [out]])
    try Analysis.replaceThisProcess(arguments: ["twin"] + options + figures.arguments + ["--", directory])
  }
}
