import ArgumentParser

/// `eraft locate`.
struct LocateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "locate", abstract: "Print the path of a built-in spec, so that you can read or copy it.")

  @Argument(
    help: "The name of a built-in spec, such as quickstart. A path is printed unchanged.",
    transform: { try BuiltInSpecs.installed.path(of: $0) })
  var spec: String

  func run() throws { try CommandOutcome(output: [spec]).deliver() }
}
