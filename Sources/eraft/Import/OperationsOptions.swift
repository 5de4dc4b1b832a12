import ArgumentParser

/// The options of `eraft import` that apply only to `--kind operations`. The analysis parses their values.
struct OperationsOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The column with the latencies.", valueName: "column"))
  var latencyColumn: String?

  @Option(help: ArgumentHelp("Their unit: ns, us, ms or s.", valueName: "unit"))
  var latencyUnit: String?

  @Option(help: ArgumentHelp("Whether a row's time is the operation's start or its end.", valueName: "start|end"))
  var times: String?

  @Option(help: ArgumentHelp("The column with the type of operation, or `none`.", valueName: "column"))
  var operationColumn: String?

  @Option(help: ArgumentHelp("The column with the client's site, or `none`.", valueName: "column"))
  var siteColumn: String?

  @Option(help: ArgumentHelp("The column with the outcome, or `none`.", valueName: "column"))
  var outcomeColumn: String?

  @Option(
    help: ArgumentHelp(
      "An outcome that is a success; all others are failures. In a history, an operation whose :fail is a correct reply. "
        + "Can be repeated.", valueName: "value"))
  var ok: [String] = []

  @Option(
    help: ArgumentHelp("A table of elections and faults, on the same clock.", valueName: "file"), completion: .file())
  var events: String?

  @Option(help: ArgumentHelp("The name of the system in figures; by default that of --out.", valueName: "text"))
  var name: String?

  @Option(help: ArgumentHelp("The run's value on an axis, such as seed=2. Can be repeated.", valueName: "axis=value"))
  var label: [String] = []

  @Option(help: ArgumentHelp("When the clients stopped, if they were blocked by then.", valueName: "time"))
  var loadEnd: String?

  @OptionGroup var measurement: MeasurementOptions

  var arguments: [String] {
    Analysis.options([
      "--latency-column": [latencyColumn], "--latency-unit": [latencyUnit], "--times": [times],
      "--operation-column": [operationColumn], "--site-column": [siteColumn], "--outcome-column": [outcomeColumn],
      "--ok": ok, "--events": [events], "--name": [name], "--label": label, "--load-end": [loadEnd],
    ]) + measurement.arguments
  }
}
