import ArgumentParser
import Foundation
import RaftBase
import RaftCloud
import RaftExperiment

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
      let kind = try kind ?? recognized(sources)
      var trace = try work.read(sources, as: kind)
      var head: [(name: String, text: String)] = [
        ("eraft trace", kind.rawValue), ("source", source ?? "not stated"), ("licence", licence ?? "not stated"),
      ]
      for source in sources { head.append(("made of", "\(source.name), sha256 \(SHA256.hex(source.bytes))")) }
      trace.head = head + trace.head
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
      return CommandOutcome(errors: ["--out: \(problem.text), expected a name that is free"], code: .unusable)
    } catch {
      return CommandOutcome(errors: ["--out: \(out): \(Render.reason(error))"], code: .unusable)
    }
  }

  private func read(_ path: String) throws -> TraceImport.Source {
    do {
      return TraceImport.Source(path: path, bytes: [UInt8](try Data(contentsOf: URL(fileURLWithPath: path))))
    } catch {
      throw ImportProblem(text: "\(path): found no readable file, expected one: \(Render.reason(error))")
    }
  }

  /// The one kind that all files evidently are of.
  private func recognized(_ sources: [TraceImport.Source]) throws -> TraceKind {
    let all = TraceKind.allCases.map(\.rawValue).joined(separator: ", ")
    var found: TraceKind?
    for source in sources {
      let text: UserText
      do throws(UserFileError) {
        text = try UserText(source.bytes)
      } catch {
        throw ImportProblem(text: "\(source.path): \(error)")
      }
      let kinds = SquareTable(text) != nil ? [.latencies] : TraceKind.recognized(in: text.string)
      guard kinds.count == 1 else {
        let names = kinds.map(\.rawValue).joined(separator: " or ")
        throw ImportProblem(
          text: "\(source.path): found \(kinds.isEmpty ? "nothing that says what it holds" : "what may be \(names)"), "
            + "expected --kind with one of \(all)")
      }
      guard found ?? kinds[0] == kinds[0] else {
        throw ImportProblem(
          text: "\(source.path): found \(kinds[0].rawValue), expected \(found!.rawValue) as before it")
      }
      found = kinds[0]
    }
    return found!
  }
}
