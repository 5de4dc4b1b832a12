import ArgumentParser
import Foundation
import RaftBase

/// `eraft evaluate`: has the analysis run policies and the baselines on the benchmark suite with this program.
struct EvaluateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "evaluate",
    abstract: "Score membership policies against the baselines and a lower bound, on a suite of scenarios.",
    discussion: """
      Writes scoreboard.csv and report.html. Repeat the command to resume it. Exit codes: 0 done, whatever the \
      scores; 1 a run failed a check, or a policy failed during a run; 2 invalid input, or a policy cannot start.
      """
  )

  @Option(
    help: ArgumentHelp("A policy's command line, quoted, or a built-in policy. May be repeated.", valueName: "command"))
  var policy: [String] = []

  @Option(help: "The name of the policy on the scoreboard.")
  var name: [String] = []

  @Option(help: ArgumentHelp("One of the policy's params. May be repeated.", valueName: "key=value"))
  var param: [String] = []

  @Option(help: ArgumentHelp("The events that wake the policy; by default all.", valueName: "events"))
  var wake: String?

  @Flag(help: "Run a short version of the suite.")
  var quick = false

  @Option(
    help: ArgumentHelp("Where the results go; by default runs/evaluate.", valueName: "dir"), completion: .directory)
  var out: String?

  @Option(help: ArgumentHelp("Recorded traces to use instead of the models.", valueName: "dir"), completion: .directory)
  var traces: String?

  @Option(help: ArgumentHelp("A suite to use instead of the bundled one.", valueName: "dir"), completion: .directory)
  var suite: String?

  @Option(help: ArgumentHelp("Run only this scenario. May be repeated.", valueName: "name"))
  var scenario: [String] = []

  @Option(help: ArgumentHelp("The number of paired seeds.", valueName: "n"))
  var seeds: Int?

  @Option(help: ArgumentHelp("Concurrent runs; by default one per CPU core.", valueName: "n"))
  var jobs: Int?

  @Option(help: ArgumentHelp("Where the baselines' results are cached.", valueName: "dir"), completion: .directory)
  var cache: String?

  @Flag(help: "Discard completed runs.")
  var fresh = false

  @Flag(help: "Submit the runs as Slurm job arrays.")
  var slurm = false

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp("An option for sbatch. May be repeated.", valueName: "option"))
  var sbatch: [String] = []

  func run() throws {
    let program = CurrentExecutable.path
    guard let suite = suite ?? BuiltInSpecs.beside(program: program).directory.map({ "\($0)/suite" }) else {
      let error = "eraft: found no bundled suite above \(program); pass --suite DIR"
      return try CommandOutcome(errors: [error], code: .unusable).deliver()
    }
    try Analysis.replaceThisProcess(arguments: arguments(program: program, suite: suite))
  }

  /// The command line of the analysis.
  func arguments(program: String, suite: String) -> [String] {
    let lists = [("policy", policy), ("name", name), ("param", param), ("scenario", scenario), ("sbatch", sbatch)]
    let options: [(String, String?)] = [
      ("wake", wake), ("out", out), ("traces", traces), ("cache", cache), ("seeds", seeds?.description),
      ("jobs", jobs?.description),
    ]
    var arguments = ["evaluate", "--eraft=\(program)", "--suite=\(suite)"]
    for (option, values) in lists { arguments += values.map { "--\(option)=\($0)" } }
    for case (let option, let value?) in options { arguments.append("--\(option)=\(value)") }
    for (flag, isSet) in [("--quick", quick), ("--fresh", fresh), ("--slurm", slurm)] where isSet {
      arguments.append(flag)
    }
    return arguments
  }
}
