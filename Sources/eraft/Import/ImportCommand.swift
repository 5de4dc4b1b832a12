import ArgumentParser
import RaftExperiment

/// `eraft import`: has the analysis convert recordings to trace files for specs, or operations to a run directory.
struct ImportCommand: ParsableCommand {
  enum Kind: String, CaseIterable, ExpressibleByArgument {
    case prices, revocations, load, latencies, operations
    case roundTrips = "round-trips"
  }

  enum Values: String, CaseIterable, ExpressibleByArgument { case rate, count, counter, events }
  enum Gaps: String, CaseIterable, ExpressibleByArgument { case zero, hold, spread }

  static let configuration = CommandConfiguration(
    commandName: "import",
    abstract: "Convert other tools' traces, for plots or specs.",
    discussion: """
      Reads local files and downloads nothing. The output records the --source and --licence that you give.

      AWS spot prices, in any output format of the AWS CLI:
        aws ec2 describe-spot-price-history --start-time 2026-03-01 > prices.json
        eraft import prices.json --instance c5.large --out c5.csv

      Instance availability, from a trace in skypilot-org/spot-traces:
        eraft import us-west-2a_v100_1.json --out us-west-2a.csv

      Loads, from Prometheus, Grafana, CloudWatch, World Cup 98, Alibaba or any table:
        eraft import query_range.json --values rate --sum --out load.csv
        eraft import wc_day66_*.gz --step 1min --out load.csv
        eraft import hits.csv --time-column when --value-column hits --values count --out load.csv

      Round trips over time, from ping or any table:
        ping -D -c 3600 HOST > ping.txt
        eraft import ping.txt --out rtt.csv

      Specs can use the output directly. docs/guides/recorded-traces.md lists more data sources.

      Operations, from YCSB, Jepsen, Maelstrom, JMeter, k6 or any table with times and latencies, as a run directory:
        eraft import history.edn --kind operations --out runs/etcd
        eraft plot runs/etcd
      """
  )

  @Argument(
    help: "The input files, which may be .gz or .tar.gz. Several are parts of one price history or load, in any order.",
    completion: .file()
  )
  var files: [String]

  @Option(
    help: ArgumentHelp(
      "The output, which must not exist: a .csv file, or a directory for operations.", valueName: "path"))
  var out: String

  @Option(help: "The kind of data, if it cannot be detected.")
  var kind: Kind?

  @Option(help: ArgumentHelp("The provenance of the data, recorded in the output.", valueName: "text"))
  var source: String?

  @Option(
    help: ArgumentHelp("The licence or attribution of the data, recorded in the output.", valueName: "text"))
  var licence: String?

  @Option(
    help: ArgumentHelp("Import only the prices of this instance type. Can be repeated.", valueName: "type"))
  var instance: [String] = []

  @Option(help: ArgumentHelp("Import only the prices of this product, such as Linux/UNIX.", valueName: "name"))
  var product: [String] = []

  @Option(help: ArgumentHelp("Import only the prices of this zone.", valueName: "name"))
  var zone: [String] = []

  @Option(
    help: ArgumentHelp(
      "The start of the range: a timestamp for price histories, otherwise a duration since the start.",
      valueName: "time"))
  var from: String?

  @Option(help: ArgumentHelp("The end of the range, in the same format as --from.", valueName: "time"))
  var to: String?

  @Option(help: ArgumentHelp("The column with the times: its name, or its number from 1.", valueName: "column"))
  var timeColumn: String?

  @Option(
    help: ArgumentHelp(
      "The column with the values, or the metric or statistic of an export. COLUMN=rtt_ms, =one_way_ms, =usd_per_hour or =requests_per_min also gives its unit.",
      valueName: "column"))
  var valueColumn: String?

  @Option(help: "The unit of times that are plain numbers: microseconds, milliseconds, seconds, minutes, hours.")
  var unit: String?

  @Option(help: ArgumentHelp("The decimal mark, if numbers such as 1.234 leave it open.", valueName: "point|comma"))
  var decimalMark: String?

  @Option(help: ArgumentHelp("The order in dates such as 01/02/2026.", valueName: "dmy|mdy"))
  var dateOrder: String?

  @Option(help: ArgumentHelp("The time zone of dates without an offset, such as Europe/Berlin.", valueName: "zone"))
  var timeZone: String?

  @Option(help: "What a load's values are: requests per second, per period, in total, or one per row.")
  var values: Values?

  @Option(
    help: ArgumentHelp(
      "The time that one value of a load covers, by default their spacing; or the time between pings.",
      valueName: "duration")
  )
  var period: String?

  @Option(help: "Where values are missing: no load, the previous rate or round trip, or a share of the previous count.")
  var gaps: Gaps?

  @Option(
    name: .customLong("where"),
    help: ArgumentHelp(
      "Import only the load or operations with this label or field. Can be repeated.", valueName: "label=value"))
  var filters: [String] = []

  @Flag(help: "Add up several series of load.")
  var sum = false

  @Option(help: ArgumentHelp("Average the load over steps of this length.", valueName: "duration"))
  var step: String?

  @OptionGroup(title: "Only for operations") var operations: OperationsOptions

  func run() throws {
    if let misplacedOption { return try CommandOutcome(errors: [misplacedOption], code: .unusable).deliver() }
    try Analysis.replaceThisProcess(arguments: analysisArguments)
  }

  /// The arguments with which the analysis imports the files.
  var analysisArguments: [String] {
    let shared = Analysis.options([
      "--out": [out], "--source": [source], "--licence": [licence], "--time-column": [timeColumn], "--unit": [unit],
      "--decimal-mark": [decimalMark], "--date-order": [dateOrder], "--time-zone": [timeZone], "--where": filters,
    ])
    guard kind == .operations else {
      let own = Analysis.options(["--kind": [kind?.rawValue], "--value-column": [valueColumn]])
      return ["convert"] + shared + own + traceArguments + ["--"] + files
    }
    return ["import"] + shared + Analysis.options(["--latency-column": [valueColumn]]) + operations.arguments + ["--"]
      + files
  }

  /// The options that do not apply to operations.
  private var traceArguments: [String] {
    Analysis.options([
      "--instance": instance, "--product": product, "--zone": zone, "--from": [from], "--to": [to],
      "--values": [values?.rawValue], "--period": [period], "--gaps": [gaps?.rawValue], "--step": [step],
    ]) + (sum ? ["--sum"] : [])
  }

  /// The error for the first option that belongs to another kind.
  var misplacedOption: String? {
    let misplaced = kind == .operations ? traceArguments : operations.arguments
    guard let option = misplaced.first?.prefix(while: { $0 != "=" }) else { return nil }
    guard kind == .operations else { return "\(option): applies only to --kind operations" }
    return "\(option): does not apply to operations"
      + (["--from", "--to"].contains(option) ? "; plot and report take it" : "")
  }
}
