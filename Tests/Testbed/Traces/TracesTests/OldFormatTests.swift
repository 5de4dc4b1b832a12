import Foundation
import Raft
import TestSupport
import Testing

@testable import RaftTraces

/// A row of a file that gained two columns in a later format.
private struct GrownRow: TraceRow {
  static let blank = Self()
  static let schema = TraceSchema(Self.self, file: .switch, row: "", notes: "")
  var at = Instant.zero
  var order = ""
  var size: Int?
  var place: String?

  mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("at_s", &at, .runClock, "")
    column("order", &order, "")
    column("size", &size, added: true, "")
    column("place", &place, added: true, "")
  }
}

/// Reads a run directory written by commit `d637354`.
@Suite struct OldFormatTests {
  private static let package = Checkout.root.path
  private static let fixture = "\(package)/Tests/Testbed/Traces/TracesTests/Format1"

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

  /// Released files pin every column's position and format, which a round trip through one declaration cannot.
  @Test(arguments: [
    "Format1", "Format2/full", "Format2/sampled", "Format3/full", "Format3/sampled", "Format4/full", "Format4/sampled",
    "Format5/full", "Format5/sampled", "Format6/full", "Format6/sampled",
  ])
  func rewritingReleasedFilesKeepsTheirBytes(fixture: String) throws {
    let scratch = try Scratch()
    func check<Row: TraceRow>(_: Row.Type) throws {
      let name = Row.schema.file.name
      let path = "\(Self.package)/Tests/Testbed/Traces/TracesTests/\(fixture)/\(name)"
      let writer = try CSVWriter<Row>(path: scratch.file(name))
      try writer.write(contentsOf: CSVReader<Row>.readAll(path: path).rows)
      _ = try writer.close()
      let old = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
      let new = try scratch.read(name).split(separator: "\n")
      #expect(new.count == old.count && zip(new, old).allSatisfy { "\($0),".hasPrefix("\($1),") }, "\(name)")
    }
    let types: [any TraceRow.Type] = [
      LatencyRow.self, LatencyWindowRow.self, ElectionRow.self, AvailabilityRow.self, OutageRow.self,
      MembershipRow.self, TrafficRow.self, FaultRow.self, RevocationRow.self, CostRow.self, EpochRow.self,
      ActionRow.self,
    ]
    for type in types { try check(type) }
    if fixture != "Format1" { try check(PriceRow.self) }
    if fixture >= "Format3", fixture.hasSuffix("sampled") { try check(SegmentRow.self) }
    if fixture >= "Format4" { try check(InstanceRow.self) }
  }

  @Test(arguments: [3, 4, 5], ["full", "sampled"])
  func rewritingAManifestKeepsItsBytes(format: Int, name: String) throws {
    let scratch = try Scratch()
    try FileManager.default.copyItem(
      atPath: Checkout.path("Tests/Testbed/Traces/TracesTests/Format\(format)/\(name)"), toPath: scratch.file("run"))
    let before = try scratch.read("run/manifest.json")
    try RunDirectory(ended: scratch.file("run")).replace(manifest: Manifest(directory: scratch.file("run")))
    #expect(try scratch.read("run/manifest.json") == before)
  }

  @Test func addingATraceKeepsTheFormatVersion() throws {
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

  /// Users' programs find columns by name or position. The fixture has no files of `netns` runs.
  @Test func existingColumnsKeepTheirPositions() throws {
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

  @Test func theFormatsPageListsOlderMetricDefinitions() throws {
    let page = try String(contentsOfFile: "\(Self.package)/docs/guides/upgrading.md", encoding: .utf8)
    let lines = page.replacing("`", with: "").split(separator: "\n")
    for figure in RunFormat.allCases.flatMap(\.metricsWithOlderDefinitions) {
      #expect(lines.contains("- \(figure)"), "\(figure)")
    }
    #expect(RunFormat.current.metricsWithOlderDefinitions == [])
    for format in RunFormat.allCases { #expect(lines.contains { $0.hasPrefix("| \(format.rawValue) | ") }) }
  }
}
