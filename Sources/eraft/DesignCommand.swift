import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment

/// `eraft design SPEC`: searches for the cheapest design, through the analysis package, which runs this program.
struct DesignCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "design",
    abstract: "Find the cheapest design that meets a service's SLO.",
    discussion: """
      The spec needs only sites, workload and slo; whatever else it sets is pinned. Writes best.yaml, designs.csv and \
      report.html. Repeat the command to resume it. Exit codes: 0 found; 1 no design meets the SLO, or a run broke a \
      check; 2 invalid input.
      """
  )

  enum Failure: String, CaseIterable, ExpressibleByArgument { case node, zone, site }
  enum Service: String, CaseIterable, ExpressibleByArgument { case quorum, load, slo }

  @Argument(
    help: "A YAML file, or the name of a built-in spec.", completion: .file(extensions: ["yaml", "yml"]),
    transform: { try BuiltInSpecs.installed.path(of: $0) })
  var spec: String

  @Option(
    name: .customLong("set"),
    help: ArgumentHelp("Pin a key, such as resources=m5.large. Can be repeated.", valueName: "key=value"))
  var overrides: [String] = []

  @Option(help: "The failure after which reads and writes must succeed again.")
  var survive = Failure.node

  @Option(
    help: ArgumentHelp(
      "The percentage of each site's reads, and of its writes, that must be within the SLO.", valueName: "p"))
  var percentile = 99.0

  @Option(help: "What must hold after that failure: the quorum, the peak load, or also the SLO.")
  var inFailure = Service.load

  @Flag(help: "Also try leader leases and read leases, which assume a clock drift of at most 200 ppm.")
  var leases = false

  @Option(help: ArgumentHelp("Rounds of search for each family.", valueName: "n"))
  var effort = 1

  @Option(help: ArgumentHelp("Fresh seeds that confirm a design.", valueName: "n"))
  var seeds = 3

  @Option(
    help: ArgumentHelp("Where the results go; by default runs/design-NAME.", valueName: "dir"), completion: .directory)
  var out: String?

  @OptionGroup var figures: FigureOptions

  @OptionGroup var execution: ExecutionOptions

  /// The analysis calls back with this flag.
  @Flag(help: .private)
  var describe = false

  func run() throws {
    if describe { return try question().deliver() }
    var arguments = [
      "design", "--eraft=\(CurrentExecutable.path)", "--survive=\(survive.rawValue)", "--percentile=\(percentile)",
      "--in-failure=\(inFailure.rawValue)", "--effort=\(effort)", "--seeds=\(seeds)",
    ]
    arguments += overrides.map { "--set=\($0)" } + figures.arguments + execution.arguments
    if let out { arguments.append("--out=\(out)") }
    if leases { arguments.append("--leases") }
    try Analysis.replaceThisProcess(arguments: arguments + ["--", spec])
  }

  private func question() -> CommandOutcome {
    let encoder = JSONEncoder()
    encoder.keyEncodingStrategy = .convertToSnakeCase
    do {
      let json = try encoder.encode(DesignQuestion(path: spec, overrides: overrides))
      return CommandOutcome(output: [String(decoding: json, as: UTF8.self)])
    } catch let error as SpecError {
      return CommandOutcome(errors: error.problems.map(\.description), code: .unusable)
    } catch {
      return CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: .unusable)
    }
  }
}
