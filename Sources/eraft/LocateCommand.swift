import ArgumentParser

/// `eraft locate`.
struct LocateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "locate", abstract: "Print the path of a bundled spec, to read or copy it.")

  @Argument(
    help: "The name of a built-in spec, such as quickstart, or a family of the benchmark. A path is printed unchanged.",
    transform: { try BuiltInSpecs.installed.pathOrFamily(of: $0) })
  var spec: String

  @Option(help: "The seed that draws a family's spec; by default 101.")
  var seed: UInt64?

  func run() throws {
    try CommandOutcome(output: [BuiltInSpecs.installed.family(named: spec)?.draw(seed: seed) ?? spec]).deliver()
  }
}
