import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment

/// `eraft reproduce [ID...]`: runs and evaluates the paper's experiments, through the analysis package, which runs this
/// program.
struct ReproduceCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reproduce",
    abstract: "Run the paper's experiments, and judge its claims.",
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

  @Flag(help: "Run only the designs behind the verdict on cost and goodput, and print its table. It takes minutes.")
  var headline = false

  @Flag(help: "Repeat completed runs.")
  var fresh = false

  @Flag(help: "Use ten seeds instead of five, and add the slow experiments.")
  var full = false

  @Flag(help: "Submit the runs as Slurm job arrays.")
  var slurm = false

  @Flag(help: "Also run with other seeds and with a doubled window, and fail if a verdict changes.")
  var check = false

  @Flag(
    help: """
      Instead, compare the simulator with latencies that others published from their deployments. Prints a table, and \
      writes deployments.csv and a plot. An id is the name of a spec in deployments/.
      """)
  var deployments = false

  @OptionGroup var figures: FigureOptions

  /// The options that are set, and that only the paper's experiments use.
  private var paperOptions: [String] {
    let flags = [
      ("--headline", headline), ("--fresh", fresh), ("--full", full), ("--slurm", slurm), ("--check", check),
    ]
    return (jobs.map { ["--jobs=\($0)"] } ?? []) + flags.filter(\.1).map(\.0)
  }

  func validate() throws {
    if deployments, let unused = paperOptions.first ?? (world == "simulated" ? nil : "--world") {
      throw ValidationError("\(unused) cannot be combined with --deployments")
    }
  }

  func run() throws {
    let program = CurrentExecutable.path
    let folder = deployments ? "deployments" : "iwqos19"
    guard let specs = specs ?? BuiltInSpecs.beside(program: program).directory.map({ "\($0)/\(folder)" }) else {
      let error = "eraft: found no bundled specs above \(program); pass --specs DIR"
      return try CommandOutcome(errors: [error], code: .unusable).deliver()
    }
    try Analysis.replaceThisProcess(arguments: arguments(program: program, specs: specs))
  }

  /// The command line of the analysis.
  func arguments(program: String, specs: String) -> [String] {
    let inputs = ["--eraft=\(program)", "--specs=\(specs)"]
    let arguments =
      deployments ? ["deployments"] + inputs : ["reproduce"] + inputs + ["--world=\(world)"] + paperOptions
    return arguments + figures.arguments + ["--", out] + ids
  }
}
