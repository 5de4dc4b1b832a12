import ArgumentParser
import Foundation
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraceImport

/// `eraft import`: makes trace files for specs of what others recorded.
struct ImportCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "import",
    abstract: "Convert recorded prices, revocations, loads or latencies to a trace file for specs.",
    discussion: """
      Reads local files and downloads nothing. The output records the --source and --licence that you give.

      AWS spot prices, in any output format of the AWS CLI:
        aws ec2 describe-spot-price-history --start-time 2026-03-01 > prices.json
        eraft import prices.json --instance c5.large --out c5.csv

      Instance availability, from a trace in skypilot-org/spot-traces:
        eraft import us-west-2a_v100_1.json --out us-west-2a.csv

      Specs can use the output directly. docs/recorded-traces.md lists more data sources.
      """
  )

  @Argument(
    help: "The input files. Several files are treated as pages of one price history, in any order.", completion: .file()
  )
  var files: [String]

  @Option(help: ArgumentHelp("The output file, which must not exist.", valueName: "file.csv"))
  var out: String

  @Option(help: "The kind of data, if it cannot be detected.")
  var kind: TraceKind?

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

  @Option(help: "The time unit of a headerless table of counts: milliseconds, seconds or hours.")
  var unit: String?

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do {
      let sources = try files.map(read)
      var work = TraceImport()
      (work.instances, work.products, work.zones) = (Set(instance), Set(product), Set(zone))
      (work.from, work.to) = (from, to)
      if let unit {
        guard let known = TraceReplay.TimeUnit(rawValue: unit) else {
          throw ImportProblem(text: "--unit: found \(unit), expected milliseconds, seconds or hours")
        }
        work.unit = known
      }
      let kind = try kind ?? TraceKind.detect(in: sources)
      let trace = try work.convert(sources, as: kind, provenance: source, licence: licence)
      guard out.hasSuffix(".csv") else {
        throw ImportProblem(text: "--out: found \(out), expected a name that ends in .csv")
      }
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

  private func read(_ path: String) throws -> TraceImport.Source {
    do {
      return TraceImport.Source(path: path, bytes: [UInt8](try Data(contentsOf: URL(fileURLWithPath: path))))
    } catch {
      throw ImportProblem(text: "\(path): found no readable file, expected one: \(ErrorText.reason(error))")
    }
  }
}

extension TraceKind: ExpressibleByArgument {}
