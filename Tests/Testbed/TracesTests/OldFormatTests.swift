import Foundation
import Raft
import TestSupport
import Testing

@testable import RaftTraces

/// A row of a file that got two columns later.
private struct GrownRow: TraceRow {
  static let schema = TraceSchema(
    file: .switch, row: "", notes: "",
    columns: [
      Column("at_s", .seconds, ""), Column("order", .text, ""), Column("size", .count, added: true, ""),
      Column("place", .text, added: true, ""),
    ])
  var order: String
  var size: Int?
  var place: String?

  func encode(into row: inout RowEncoder) {}

  init(from row: inout RowDecoder) throws(TraceError) {
    _ = try row.instant()
    (order, size, place) = try (row.text(), row.optionalCount(), row.optionalText())
  }
}

/// A run directory that the program of `d637354` left, and what is read of it.
@Suite struct OldFormatTests {
  private static let package = Checkout.root.path
  private static let fixture = "\(package)/Tests/Testbed/TracesTests/Format1"

  private func count<Row: TraceRow>(_ type: Row.Type) throws -> Int {
    let (rows, isTruncated) = try CSVReader<Row>.readAll(path: "\(Self.fixture)/\(Row.schema.file.name)")
    #expect(!isTruncated)
    return rows.count
  }

  @Test func everyFileIsReadWhole() throws {
    let manifest = try Manifest(directory: Self.fixture)
    #expect(manifest.format == .first && manifest.isComplete && manifest.verdict == "pass")
    #expect(manifest.loadEnd == nil && manifest.summary == nil && manifest.remarks == [])
    #expect(try RunDirectory.verify(Self.fixture) == [])
    let counts = [
      try count(LatencyRow.self), try count(LatencyWindowRow.self), try count(ElectionRow.self),
      try count(AvailabilityRow.self), try count(OutageRow.self), try count(MembershipRow.self),
      try count(TrafficRow.self), try count(FaultRow.self), try count(RevocationRow.self), try count(CostRow.self),
      try count(EpochRow.self), try count(ActionRow.self),
      try HistoryReader.readAll(path: "\(Self.fixture)/history.jsonl").entries.count,
    ]
    #expect(counts == manifest.files.map(\.rows))
    // A file without rows would show nothing.
    #expect(counts.allSatisfy { $0 > 0 }, "\(counts)")
  }

  @Test func whatIsAddedLeavesTheFormatAsItIs() throws {
    let scratch = try Scratch()
    try FileManager.default.copyItem(atPath: Self.fixture, toPath: scratch.file("run"))
    let before = try scratch.read("run/manifest.json")
    let directory = try RunDirectory(ended: scratch.file("run"))
    try directory.replace(manifest: Manifest(directory: scratch.file("run")))
    #expect(try scratch.read("run/manifest.json") == before)
    #expect(try AddedTrace<LinkRow>(to: directory).finish().format == .first)
    #expect(try Manifest(directory: scratch.file("run")).files.contains { $0.name == "links.csv" })
    #expect(try RunDirectory.verify(scratch.file("run")) == [])
  }

  private func read(_ scratch: Scratch, _ text: String) throws -> GrownRow? {
    let path = try scratch.write(text, to: "switch.csv")
    return try CSVReader<GrownRow>.readAll(path: path).rows.first
  }

  /// Files of an older format lack the last columns, which then are empty.
  @Test func laterColumnsAreEmptyInOlderFiles() throws {
    let scratch = try Scratch()
    let old = try read(scratch, "at_s,order\n1.000000,go\n")
    #expect(old?.order == "go" && old?.size == nil && old?.place == nil)
    #expect(try read(scratch, "at_s,order,size,place\n1.000000,go,7,here\n")?.size == 7)
    for text in ["at_s,order,place\n1.000000,go,here\n", "at_s\n1.000000\n", "at_s,order\n1.000000,go,7,here\n"] {
      #expect(throws: TraceError.self) { try read(scratch, text) }
    }
  }

  /// Programs of users find columns by their names or places. The files of runs among namespaces are not in the fixture.
  @Test func filesBeginWithTheColumnsThatTheyHad() throws {
    let older = [
      "at_s,order",
      "from,to,packets,delay_ms,p50_ms,p90_ms,p99_ms,max_ms,error_p50_us,error_p99_us,loss,lost,loss_measured,"
        + "bandwidth_mbit_s,measured_mbit_s,verdict,detail",
      "sent_s,arrived_s,from,to,group,message,term,round,first_index,last_index,commit,bytes",
    ]
    for (file, header) in zip([TraceFile.switch, .links, .wire], older) {
      let columns = try #require(file.schema).columns.map(\.name)
      #expect(columns.starts(with: header.split(separator: ",").map(String.init)), "\(file)")
    }
  }

  @Test func thePageOnFormatsNamesWhatIsOlder() throws {
    let page = try String(contentsOfFile: "\(Self.package)/docs/formats.md", encoding: .utf8)
    let lines = page.replacing("`", with: "").split(separator: "\n")
    for figure in RunFormat.allCases.flatMap(\.olderFigures) { #expect(lines.contains("- \(figure)"), "\(figure)") }
    #expect(RunFormat.current.olderFigures == [])
    for format in RunFormat.allCases { #expect(lines.contains { $0.hasPrefix("| \(format.rawValue) | ") }) }
  }
}
