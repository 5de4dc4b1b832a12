import ArgumentParser
import RaftExperiment

/// The spec and what takes the place of its values, for all commands that read one.
struct SpecOptions: ParsableArguments {
  @Argument(
    help: "A YAML file, or the name of a built-in spec such as quickstart.",
    completion: .file(extensions: ["yaml", "yml"]),
    transform: { try BuiltInSpecs.installed.path(of: $0) })
  var spec: String

  @OptionGroup var values: SpecValues

  /// Reads the spec; `hosts` is a file whose machines take the place of the spec's.
  func load(hosts: String? = nil) throws(SpecError) -> LoadedSpec {
    try SpecLoader.load(path: spec, overrides: values.all, seed: values.seed, hosts: hosts)
  }
}

/// What takes the place of a spec's values.
struct SpecValues: ParsableArguments {
  @Option(
    name: .customLong("set"),
    help: ArgumentHelp(
      "Override a key of the spec, such as group.heartbeat=50ms. Can be repeated.",
      valueName: "key=value"))
  var overrides: [String] = []

  @Option(help: "Override the spec's seed.")
  var seed: UInt64?

  @Option(help: "Override the spec's world: simulated, local, netns or remote.")
  var world: String?

  /// The values, that of `--world` too; the seed stands apart.
  var all: [String] { overrides + (world.map { ["world=\($0)"] } ?? []) }
}
