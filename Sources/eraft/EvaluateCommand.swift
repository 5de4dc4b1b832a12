import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment

/// `eraft evaluate`: runs policies and the baselines on the benchmark suite, through the analysis package, which runs
/// this program.
struct EvaluateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "evaluate",
    abstract: "Score a membership policy on the benchmark.",
    discussion: """
      Writes report.html and CSV files. Built-in policies are cached, and yours always runs again. Exit codes: 0 done, whatever the \
      scores; 1 a run failed a check, or a policy failed during a run; 2 invalid input, or a policy cannot start.
      """
  )

  @Option(
    help: ArgumentHelp("A policy's command line, quoted, or a built-in policy. May be repeated.", valueName: "command"))
  var policy: [String] = []

  @Option(help: ArgumentHelp("A trained Gymnasium agent. May be repeated.", valueName: "module:attribute"))
  var agent: [String] = []

  @Option(help: "The name of the policy on the scoreboard.")
  var name: [String] = []

  @Option(help: ArgumentHelp("One of the policy's params. May be repeated.", valueName: "key=value"))
  var param: [String] = []

  @Option(
    help: ArgumentHelp(
      "What wakes the policy between epochs: all (the default), none, or events separated by commas.",
      valueName: "events"))
  var wake: String?

  @Option(
    help: ArgumentHelp(
      "Run short, light forms of the families about voters and leaders on real processes, and compare each with its simulation.",
      valueName: "local|netns"))
  var world: String?

  @Flag(help: "Score a policy against planner on training seeds, and stop if it fails.")
  var fast = false

  @Flag(help: "Compare with fewer built-in policies, without replays, and by default on one training seed.")
  var quick = false

  @Option(
    help: ArgumentHelp("Where the results go; by default runs/evaluate.", valueName: "dir"), completion: .directory)
  var out: String?

  @Option(help: ArgumentHelp("Recorded traces to use instead of the models.", valueName: "dir"), completion: .directory)
  var traces: String?

  @Option(
    help: ArgumentHelp("A suite's directory, or 3 for the bundled one, which is the default.", valueName: "suite"),
    completion: .directory)
  var suite: String?

  @Option(help: ArgumentHelp("Run only this scenario. May be repeated.", valueName: "name"))
  var scenario: [String] = []

  @Option(help: ArgumentHelp("Run only this built-in policy. May be repeated.", valueName: "name"))
  var baseline: [String] = []

  @Flag(help: "Also run the suite's ablations.")
  var ablations = false

  @Flag(help: "Also score each family's parameter over its range, and a schedule that knows the future.")
  var curves = false

  @Option(
    name: .customLong("set"),
    help: ArgumentHelp(
      "Override a key in every scenario, or a policy key in your policies. May be repeated.", valueName: "key=value"))
  var overrides: [String] = []

  @Option(help: "A count N for seeds 1 to N, a range such as 11..20, or private for a freshly drawn range.")
  var seeds: String?

  @Option(help: ArgumentHelp("Where the baselines' results are cached.", valueName: "dir"), completion: .directory)
  var cache: String?

  @OptionGroup var figures: FigureOptions

  @OptionGroup var execution: ExecutionOptions

  func run() throws {
    let program = CurrentExecutable.path
    guard let suite = suiteDirectory(bundledIn: BuiltInSpecs.beside(program: program).directory) else {
      let error = "eraft: found no bundled suite above \(program); pass --suite DIR"
      return try CommandOutcome(errors: [error], code: .unusable).deliver()
    }
    try Analysis.replaceThisProcess(arguments: arguments(program: program, suite: suite))
  }

  /// Nil if the bundled suite is meant and there is no directory of `experiments`.
  func suiteDirectory(bundledIn experiments: String?) -> String? {
    if let suite, FileManager.default.fileExists(atPath: "\(suite)/suite.toml") { return suite }
    guard suite == nil || suite == "3" else { return suite }
    return experiments.map { "\($0)/\(ScenarioFamily.suite)" }
  }

  /// The command line of the analysis.
  func arguments(program: String, suite: String) -> [String] {
    let lists = [
      ("policy", policy), ("name", name), ("param", param), ("scenario", scenario), ("agent", agent),
      ("baseline", baseline), ("set", overrides),
    ]
    let options: [(String, String?)] = [
      ("wake", wake), ("out", out), ("traces", traces), ("cache", cache), ("seeds", seeds), ("world", world),
    ]
    var arguments = ["evaluate", "--eraft=\(program)", "--suite=\(suite)"]
    for (option, values) in lists { arguments += values.map { "--\(option)=\($0)" } }
    for case (let option, let value?) in options { arguments.append("--\(option)=\(value)") }
    let flags = [("--fast", fast), ("--quick", quick), ("--ablations", ablations), ("--curves", curves)]
    for (flag, isSet) in flags where isSet { arguments.append(flag) }
    return arguments + figures.arguments + execution.arguments
  }
}
