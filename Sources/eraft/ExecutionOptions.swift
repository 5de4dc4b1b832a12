import ArgumentParser

/// How the analysis executes its sweeps.
struct ExecutionOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Concurrent runs; by default one per CPU core.", valueName: "n"))
  var jobs: Int?

  @Flag(help: "Repeat completed runs.")
  var fresh = false

  @Flag(help: "Submit the runs as Slurm job arrays.")
  var slurm = false

  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp("An option for sbatch. Can be repeated.", valueName: "option"))
  var sbatch: [String] = []

  /// The same options for the analysis.
  var arguments: [String] {
    var arguments = sbatch.map { "--sbatch=\($0)" }
    if let jobs { arguments.append("--jobs=\(jobs)") }
    if fresh { arguments.append("--fresh") }
    if slurm { arguments.append("--slurm") }
    return arguments
  }
}
