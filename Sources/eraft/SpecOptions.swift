import ArgumentParser
import RaftExperiment

/// The spec and its overrides, for all commands that read one.
struct SpecOptions: ParsableArguments {
  @Argument(
    help: "A YAML file, a built-in spec such as quickstart, or a family of the benchmark such as suite-3/diurnal.",
    completion: .file(extensions: ["yaml", "yml"]),
    transform: { try BuiltInSpecs.installed.pathOrFamily(of: $0) })
  var spec: String

  @OptionGroup var values: SpecValues

  mutating func validate() throws {
    let seed = values.seed ?? values.overrides.last { $0.hasPrefix("seed=") }.flatMap { UInt64($0.dropFirst(5)) }
    spec = try BuiltInSpecs.installed.family(named: spec)?.draw(seed: seed) ?? spec
  }

  /// Reads the spec; `hosts` is a file whose machines replace those of the spec.
  func load(hosts: String? = nil, policy: PolicyOptions? = nil) throws(SpecError) -> LoadedSpec {
    try SpecLoader.load(
      path: spec, overrides: (policy?.overrides ?? []) + values.all, seed: values.seed, hosts: hosts,
      newPolicy: policy?.name)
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
