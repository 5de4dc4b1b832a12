import Raft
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
    "A table reads the same in every format",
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
    let forms = SavedForms.table(rows)
    let expected = try load(Array(spec.utf8), forms[0].bytes)
    for form in forms {
      do throws(SpecError) {
        let loaded = try load(Array(spec.utf8), form.bytes)
        #expect(loaded.spec == expected.spec, "\(form.name)")
        // Only an unused column causes a warning.
        let isNamed = form.name == "one more column"
        #expect(
          loaded.warnings.count == expected.warnings.count + (isNamed ? 1 : 0), "\(form.name)")
      } catch { Issue.record("\(form.name): \(error)") }
    }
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
      try spec(Self.matrix.replacing(".csv", with: ".xlsx"), "PK\u{3}\u{4}")
    }
    #expect(refusal?.problems.first?.message.contains("File > Save As > CSV UTF-8") == true)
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
