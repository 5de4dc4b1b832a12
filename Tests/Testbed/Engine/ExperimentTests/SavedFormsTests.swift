import Raft
import RaftBase
import RaftCloud
import RaftWorkload
import Testing

@testable import RaftExperiment

@Suite("Files as people save them")
struct SavedFormsTests {
  /// A spec that reads `table` from the file that `use` names.
  private func load(_ spec: [UInt8], _ table: [UInt8] = []) throws(SpecError) -> LoadedSpec {
    try SpecLoader.parse(spec, source: "spec.yaml", overrides: [], seed: nil) { _ in .success(table) }
  }

  private static let matrix = Samples.minimal(with: "links: {matrix: table.csv}\n")
  private static let trace = Samples.minimal.replacing("rate: 100/s", with: "trace: table.csv")
  private static let prices =
    "system: geo-raft\nfleet: {observers: {us-east-1: 1}}\n"
    + "spot: {price: {model: recorded, file: table.csv}, revocation: {model: none}}\n"

  @Test(
    "A spreadsheet's table is converted, and reads like the plain one",
    arguments: [
      (matrix, [["from", "to", "rtt_ms"], ["us-east-1", "us-west-2", "70.5"], ["us-west-2", "us-east-1", "71.25"]]),
      (trace, [["time_s", "rate_per_s"], ["0", "100"], ["10", "250.5"], ["20", "1200"], ["30.25", "80"]]),
      (
        Samples.minimal(with: prices),
        [
          ["timestamp", "usd_per_hour"], ["2025-01-01T00:00:00Z", "0.0365"], ["2025-01-01T06:30:00Z", "0.0412"],
          ["2025-01-13T01:00:00Z", "0.04"],
        ]
      ),
    ])
  func tables(spec: String, rows: [[String]]) throws {
    let plain = rows.map { $0.joined(separator: ",") + "\n" }.joined()
    let saved =
      "\u{FEFF}May\r\n" + plain.replacing(",", with: ";").replacing(".", with: ",").replacing("\n", with: "\r\n")
    #expect(try load(Array(spec.utf8), Array(saved.utf8)) == load(Array(spec.utf8), Array(plain.utf8)))
  }

  @Test("What eraft import writes is read without a conversion")
  func canonicalFiles() throws {
    func file(_ table: String) -> [UInt8] { Array("# eraft trace\n# source: \"a, b\n\(table)".utf8) }
    #expect(
      try InputFormat.load.trace(in: file("time_s,rate_per_s\n0,1.234\n1.5,7e-12\n")).map(\.rate) == [1.234, 7e-12])
    let history = file("timestamp,zone,instance,product,usd_per_hour\n2025-01-01T00:00:00Z,a,t,\"b, c\",0.04\n")
    #expect(try LabelledFormats.priceHistory(in: history).map(\.pool.product) == ["b, c"])
    let pairs = try LabelledFormats.latencies(in: file("from,to,rtt_ms\na,b,10\nb,c,20\nc,b,21\na,a,0.3\n"))
    #expect(
      pairs.map { "\($0.from)\($0.to) \($0.roundTrip.nanoseconds / 1_000)" } == [
        "aa 300", "ab 10000", "ba 10000", "bb 200", "bc 20000", "cb 21000", "cc 200",
      ])
  }

  @Test(
    "A table that only has the same header is left to the importer",
    arguments: ["1735689600,1\n1735689660,2", "60,1\n0,2", "0,1\n0,2", "0,0x10", "0,1,5", "0,", ""])
  func similarFiles(rows: String) {
    #expect(throws: UserFileError.self) { try InputFormat.load.trace(in: Array("time_s,rate_per_s\n\(rows)".utf8)) }
  }

  @Test("A file that the importer refuses gives the command that settles it")
  func ambiguousFile() {
    let refusal = #expect(throws: SpecError.self) {
      try load(Array(Self.trace.utf8), Array("time_s,requests\n0,6\n60,6\n120,6\n300,6".utf8))
    }
    let command = "eraft import table.csv --out table-imported.csv --kind load --gaps hold"
    #expect(refusal?.problems.first?.message.contains(command) == true)
  }

  @Test("A spec reads a square matrix and timestamps, and says how to export a workbook")
  func importedForms() throws {
    func spec(_ text: String, _ table: String) throws -> ExperimentSpec {
      try load(Array(text.utf8), Array(table.utf8)).spec
    }
    #expect(
      try spec(Self.matrix, "rtt_ms,us-east-1,us-west-2\nus-east-1,,70.5\nus-west-2,71,")
        == spec(Self.matrix, "from,to,rtt_ms\nus-east-1,us-west-2,70.5\nus-west-2,us-east-1,71"))
    #expect(
      try spec(Self.trace, "timestamp,requests\n2025-01-01 10:00,60\n2025-01-01 10:01,120")
        == spec(Self.trace, "time_s,rate_per_s\n0,1\n60,2"))
    let refusal = #expect(throws: SpecError.self) {
      try load(Array(Self.matrix.replacing(".csv", with: ".xlsx").utf8), Array("PK\u{3}\u{4}".utf8) + [0x14, 0xA0])
    }
    #expect(refusal?.problems.first?.message.contains("save it as CSV in UTF-8") == true)
  }

  @Test("A column that is not used is named once")
  func ignoredColumn() throws {
    let loaded = try load(Array(Self.trace.utf8), Array("time_s,note,rate_per_s\n0,a,100\n1,b,50\n".utf8))
    #expect(
      loaded.warnings.map(\.description) == [
        "spec.yaml:5:12: warning: workload[0].trace: found columns in table.csv that are not used: note"
      ])
  }

  @Test("A spec parses the same in every encoding, with every line ending, and indented by tabs")
  func specs() throws {
    let spec = Samples.minimal(with: "links:\n  matrix: aws-2020-06\n  jitter: {model: none}\n")
    let expected = try load(Array(spec.utf8))
    let tabs = spec.replacing("\n  ", with: "\n\t")
    let noBreak = spec.replacing("matrix: ", with: "matrix:\u{A0}")
    for form in SavedForms.text(spec) + SavedForms.text(tabs) + SavedForms.text(noBreak) {
      #expect(try load(form.bytes) == expected, "\(form.name)")
    }
  }

  @Test("A spec in a code page, or indented by tabs and spaces, is rejected with the line number")
  func refusedSpecs() {
    func problems(_ bytes: [UInt8]) -> [String] {
      do throws(SpecError) {
        _ = try load(bytes)
        return []
      } catch { return error.problems.map(\.description) }
    }
    #expect(
      problems(Array("name: a\n# caf".utf8) + [0xE9, 0x0A]) == [
        "spec.yaml:2:1: found bytes that are not UTF-8, as of Windows-1252 or another code page, expected UTF-8: save "
          + "the file in that encoding"
      ])
    #expect(
      problems(Array("name: a\nlinks:\n  matrix: aws-2020-06\nclients:\n\ttimeout: 1s\n".utf8)) == [
        "spec.yaml:5:1: found a tab in the indentation, expected spaces as on line 3"
      ])
  }
}
