import ArgumentParser
import RaftExperiment

/// The options of `eraft import` that apply only to `--kind operations`. The analysis parses their values.
struct OperationsOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The column with the latencies.", valueName: "column"))
  var latencyColumn: String?

  @Option(help: ArgumentHelp("Their unit: ns, us, ms or s.", valueName: "unit"))
  var latencyUnit: String?

  @Option(help: ArgumentHelp("The column with the end times, in place of latencies.", valueName: "column"))
  var endColumn: String?

  @Option(help: ArgumentHelp("Whether a row's time is the operation's start or its end.", valueName: "start|end"))
  var times: String?

  @Option(
    help: ArgumentHelp(
      "Each row is one operation, whatever its label; or rows such as Total are left out.",
      valueName: "operations|with-totals"))
  var rows: String?

  @Option(help: ArgumentHelp("The columns that tell runs apart, or `none` for one run.", valueName: "a,b"))
  var runColumn: String?

  @Option(
    help: ArgumentHelp(
      "What a long pause is: one after a failed operation, or a gap in the table.", valueName: "outage|idle"))
  var pauses: String?

  @Option(help: ArgumentHelp("The column with the type of operation, or `none`.", valueName: "column"))
  var operationColumn: String?

  @Option(help: ArgumentHelp("The column with the client's site, or `none`.", valueName: "column"))
  var siteColumn: String?

  @Option(
    help: ArgumentHelp("The type of all operations in a file. Give it once, or once for each file.", valueName: "name"))
  var operation: [String] = []

  @Option(
    help: ArgumentHelp("The site of all clients in a file. Give it once, or once for each file.", valueName: "name"))
  var site: [String] = []

  @Option(
    help: ArgumentHelp(
      "A type of operation that is a read; * matches any text. Can be repeated.", valueName: "label"))
  var read: [String] = []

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
      "--end-column": [endColumn], "--operation": operation, "--site": site,
      "--read": read, "--ok": ok, "--events": [events], "--name": [name], "--label": label,
      "--load-end": [loadEnd], "--rows": [rows],
      "--run-column": [runColumn], "--pauses": [pauses],
    ]) + measurement.arguments
  }
}
