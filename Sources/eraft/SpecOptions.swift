import ArgumentParser
import RaftExperiment

/// The spec and its overrides, for all commands that read one.
struct SpecOptions: ParsableArguments {
  @Argument(
    help: "A YAML file, or the name of a built-in spec such as quickstart.",
    completion: .file(extensions: ["yaml", "yml"]),
    transform: { try BuiltInSpecs.installed.path(of: $0) })
  var spec: String

  @OptionGroup var values: SpecValues

  /// Reads the spec; `hosts` is a file whose machines replace those of the spec.
  func load(hosts: String? = nil) throws(SpecError) -> LoadedSpec {
    try SpecLoader.load(path: spec, overrides: values.all, seed: values.seed, hosts: hosts)
  }
}

/// Command-line overrides of a spec's values.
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

  /// All overrides, including `--world`; the seed is handled separately.
  var all: [String] { overrides + (world.map { ["world=\($0)"] } ?? []) }
}
