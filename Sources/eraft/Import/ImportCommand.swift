import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment
import RaftTraceImport
import RaftWorkload

/// `eraft import`: converts recordings to trace files for specs, or has the analysis convert operations to a run directory.
struct ImportCommand: ParsableCommand {
  enum Kind: String, CaseIterable, ExpressibleByArgument {
    case prices, revocations, load, latencies, operations
    case roundTrips = "round-trips"
  }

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
    help: ArgumentHelp("The column with the values, or the metric or statistic of an export.", valueName: "column"))
  var valueColumn: String?

  @Option(help: ArgumentHelp("The unit of times that are plain numbers: \(TraceImport.unitNames)."))
  var unit: String?

  @Option(help: "What a load's values are: requests per second, per period, in total, or one per row.")
  var values: LoadMeaning?

  @Option(
    help: ArgumentHelp(
      "The time that one value of a load covers, by default their spacing; or the time between pings.",
      valueName: "duration")
  )
  var period: String?

  @Option(help: "The load where values are missing: none, the previous rate, or a share of the previous count.")
  var gaps: PeriodicSamples.GapRule?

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
    guard kind == .operations, misplacedOption == nil else { return try outcome().deliver() }
    try Analysis.replaceThisProcess(arguments: analysisArguments)
  }

  /// The arguments with which the analysis imports operations.
  var analysisArguments: [String] {
    let shared = Analysis.options([
      "--out": [out], "--source": [source], "--licence": [licence], "--time-column": [timeColumn], "--unit": [unit],
      "--latency-column": [valueColumn], "--where": filters,
    ])
    return ["import"] + shared + operations.arguments + ["--"] + files
  }

  /// The error for the first option that belongs to another kind.
  private var misplacedOption: String? {
    let others = Analysis.options([
      "--instance": instance, "--product": product, "--zone": zone, "--from": [from], "--to": [to],
      "--values": [values?.rawValue], "--period": [period], "--gaps": [gaps?.rawValue],
      "--sum": [sum ? "" : nil], "--step": [step],
    ])
    guard let option = (kind == .operations ? others : operations.arguments).first?.prefix(while: { $0 != "=" }) else {
      return nil
    }
    guard kind == .operations else { return "\(option): applies only to --kind operations" }
    return "\(option): does not apply to operations"
      + (["--from", "--to"].contains(option) ? "; plot and report take it" : "")
  }

  /// Imports any kind but operations.
  func outcome() -> CommandOutcome {
    do {
      if let misplacedOption { throw ImportProblem(text: misplacedOption) }
      guard out.hasSuffix(".csv") else {
        throw ImportProblem(text: "--out: found \(out), expected a name that ends in .csv, or --kind operations")
      }
      let load = try LoadOptions(meaning: values, period: period, gaps: gaps, filters: filters, sums: sum, step: step)
      var work = try TraceImport(timeColumn: timeColumn, valueColumn: valueColumn, unit: unit, load: load)
      (work.instances, work.products, work.zones) = (Set(instance), Set(product), Set(zone))
      (work.from, work.to) = (from, to)
      let stated = self.kind.flatMap { TraceKind(rawValue: $0.rawValue) }
      let (trace, kind) = try work.convert(files, as: stated, provenance: source, licence: licence)
      let text = trace.text
      try NewFile.write(text, to: out)
      return CommandOutcome(
        output: [
          "\(out): \(trace.rows.count) rows of \(kind.rawValue), \(text.utf8.count) bytes",
          "in a spec: \(kind.use(of: out))",
        ],
        errors: work.remarks)
    } catch let problem as ImportProblem {
      return CommandOutcome(errors: [problem.text], code: .unusable)
    } catch let problem as CommandProblem {
      return CommandOutcome(errors: ["--out: \(problem.text), expected an unused file name"], code: .unusable)
    } catch {
      return CommandOutcome(errors: ["--out: \(out): \(ErrorText.reason(error))"], code: .unusable)
    }
  }
}

extension LoadMeaning: ExpressibleByArgument {}
extension PeriodicSamples.GapRule: ExpressibleByArgument {}
