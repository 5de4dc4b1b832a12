import ArgumentParser
import Foundation
import RaftExperiment
import RaftExperimentEngine
import RaftSweeps

/// `eraft validate SPEC`: says what a run of the spec would do, without running it.
struct ValidateCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "validate",
    abstract: "Check a spec, and show what it would do.",
    discussion: "Errors are printed to standard error, one per line, and the exit code is 2."
  )

  @OptionGroup var options: SpecOptions

  @Option(
    help: ArgumentHelp(
      "Write long traces to inputs/ in this directory, and print their paths instead of their rows.", valueName: "dir"),
    completion: .directory)
  var storeInputs: String?

  @Flag(help: "Print the resolved spec, its warnings, round trips and all prices as one JSON object.")
  var json = false

  @Flag(
    help: ArgumentHelp(
      "Print only a checksum of the files that the spec's commands depend on, or `unknown`.", visibility: .private))
  var inputsChecksum = false

  /// More rows of traces than fit into the 1 MiB of a spec.
  private static let printedRowLimit = 70_000

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do {
      let sweep = try SpecLoader.loadSweep(
        path: options.spec, overrides: options.values.all, seed: options.values.seed)
      if json, sweep != nil {
        let error = "eraft: --json: found a sweep, expected one run, such as a file in tasks/ of eraft sweep --plan"
        return CommandOutcome(errors: [error], code: .unusable)
      }
      if let sweep { return try describe(sweep) }
      let loaded = try options.load()
      if inputsChecksum { return CommandOutcome(output: [SweepPlan.checksum(ofInputsTo: loaded.spec) ?? "unknown"]) }
      let warnings = loaded.warnings.map(\.description)
      if json {
        return CommandOutcome(output: [
          try SpecFacts.json(of: loaded.spec, yaml: yaml(of: loaded.spec), warnings: warnings)
        ])
      }
      return CommandOutcome(
        output: [Render.trimmed(try describe(loaded.spec)), "", Self.estimate(of: [loaded.spec])],
        errors: warnings)
    } catch let error as SpecError {
      return CommandOutcome(errors: error.problems.map(\.description), code: .unusable)
    } catch {
      return CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: .unusable)
    }
  }

  private func describe(_ spec: ExperimentSpec) throws -> String {
    spec.effectiveDescription(yaml: try yaml(of: spec))
  }

  private func yaml(of spec: ExperimentSpec) throws -> String {
    let stored = StoredSpec(spec)
    if let storeInputs {
      try stored.inputs.write(to: storeInputs)
      return stored.yaml
    }
    guard stored.inputRows > Self.printedRowLimit else { return spec.canonicalYAML }
    let hint =
      "# \(Render.count(stored.inputRows)) rows of traces are not shown; --store-inputs DIR writes their files\n"
    return stored.yaml + hint
  }

  /// The runs of a sweep, and the first one as an example.
  private func describe(_ sweep: LoadedSweep) throws -> CommandOutcome {
    var lines = ["\(sweep.runs[0].spec.name): a sweep of \(sweep.runs.count) runs, for eraft sweep"]
    lines += sweep.runs.map { "  \($0.number)  \(sweep.describe($0.choices))" }
    lines += ["", "run 1", "", try describe(sweep.runs[0].spec)]
    return CommandOutcome(
      output: [Render.trimmed(lines.joined(separator: "\n")), "", Self.estimate(of: sweep.runs.map(\.spec))],
      errors: sweep.warnings.map(\.description))
  }

  /// The estimated resources of the runs, as YAML comments, so that the printed spec above them can still be copied.
  static func estimate(of specs: [ExperimentSpec]) -> String {
    let estimates = specs.map(RunEstimate.init)
    func rounded(_ value: Double) -> String {
      let unit = pow(10, max(0, floor(log10(max(value, 1))) - 1))
      return Render.count(Int(min((value / unit).rounded() * unit, 1e18)))
    }
    func size(_ bytes: Double) -> String { "\(rounded(max(1, bytes / 1e6))) MB" }
    let (operations, disk) = (estimates.reduce(0) { $0 + $1.operations }, estimates.reduce(0) { $0 + $1.disk })
    var line = "# estimate: \(rounded(operations)) operations, \(size(disk)) of traces"
    if specs.count > 1 { line += " in all runs" }
    if !specs.contains(where: \.world.isReal) {
      line += ", \(size(estimates.map(\.memory).max() ?? 0)) of memory\(specs.count > 1 ? " per job" : "")"
    }
    if estimates.contains(where: \.hasClosedLoop) { line += "\n# closed loops are assumed to see no queueing" }
    if specs.contains(where: { $0.sampling != nil }) {
      line += "\n# sampled: one window per epoch; transients add to this"
    }
    return line
  }
}
