import ArgumentParser
import Foundation
import RaftBase

/// `eraft reproduce [ID...]`: runs and evaluates the paper's experiments, through the analysis package, which runs this
/// program.
struct ReproduceCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reproduce",
    abstract: "Run the paper's experiments, compare the results with the published claims, and write a report.",
    discussion: """
      Writes verdicts.csv, verdicts.md, placebo.csv, a plot per experiment and report.html. Repeat the command to \
      resume it. Exit codes: 0 done, whatever the verdicts; 1 a run, the placebo or --check failed; 2 invalid input.
      """
  )

  @Argument(
    help: ArgumentHelp(
      "Experiments as `eraft experiments` lists them; by default all but the slow ones.", valueName: "id"))
  var ids: [String] = []

  @Option(help: ArgumentHelp("Where the results go.", valueName: "dir"), completion: .directory)
  var out = "runs/reproduce"

  @Option(
    help: ArgumentHelp("A directory of specs to use instead of the bundled ones.", valueName: "dir"),
    completion: .directory)
  var specs: String?

  @Option(help: ArgumentHelp("Concurrent runs; by default one per CPU core.", valueName: "n"))
  var jobs: Int?

  @Option(help: "simulated, or local to run the small groups with real processes.")
  var world = "simulated"

  @Flag(help: "Discard completed runs.")
  var fresh = false

  @Flag(help: "Use ten seeds instead of five, and add the slow experiments.")
  var full = false

  @Flag(help: "Submit the runs as Slurm job arrays.")
  var slurm = false

  @Flag(help: "Also run with other seeds and with a doubled window, and fail if a verdict changes.")
  var check = false

  @OptionGroup var figures: FigureOptions

  func run() throws {
    let program = CurrentExecutable.path
    guard let specs = specs ?? BuiltInSpecs.beside(program: program).directory.map({ "\($0)/iwqos19" }) else {
      let error = "eraft: found no bundled specs above \(program); pass --specs DIR"
      return try CommandOutcome(errors: [error], code: .unusable).deliver()
    }
    try Analysis.replaceThisProcess(arguments: arguments(program: program, specs: specs))
  }

  /// The command line of the analysis.
  func arguments(program: String, specs: String) -> [String] {
    var arguments = ["reproduce", "--eraft=\(program)", "--specs=\(specs)", "--world=\(world)"]
    if let jobs { arguments.append("--jobs=\(jobs)") }
    let flags = [("--fresh", fresh), ("--full", full), ("--slurm", slurm), ("--check", check)]
    for (flag, isSet) in flags where isSet { arguments.append(flag) }
    return arguments + figures.arguments + ["--", out] + ids
  }
}
