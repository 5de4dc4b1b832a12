import Foundation
import Raft
import Testing

@testable import RaftTraces

@Suite struct RunDirectoryTests {
  private let manifest = Manifest(
    name: "quick", world: "simulated", seed: .max, spec: "name: quick\nnote: \"é\\n\"\n", version: "0.1.0",
    host: HostFacts(system: "Linux", architecture: "x86_64", swift: "6.3"))

  private func traces(_ path: String, history: Bool = true) throws -> RunTraces {
    let recorder = Recorder(names: threeSites(), settings: try RecorderSettings(load: .seconds(4)))
    return try RunTraces(path: path, manifest: manifest, recorder: recorder, history: history)
  }

  @discardableResult
  private func run(_ path: String, count: Int = 50, complete: Bool = true) throws -> Manifest {
    let traces = try traces(path)
    for index in 0..<count {
      try traces.record(
        operation(
          sequence: UInt64(index + 1), isRead: index % 2 == 0, intended: Double(index) * 100,
          ended: Double(index) * 100 + 20))
      try traces.record(
        command(sequence: UInt64(index + 1), started: Double(index) * 100, ended: Double(index) * 100 + 20))
    }
    return try traces.finish(at: at(Double(count) * 100), complete: complete) {
      "ok, \($0.total?.ok ?? 0) operations"
    } remarks: {
      [Remark(.allFailed, ["count": $0.total?.offered ?? 0])]
    }.manifest
  }

  @Test func manifestRoundTrips() throws {
    let scratch = try Scratch()
    var manifest = manifest
    for files in [[], [FileDigest(name: "latency.csv", rows: 1, bytes: 2, crc32: "0000abcd")]] {
      manifest.files = files
      manifest.verdict = files.isEmpty ? nil : "linearizable"
      manifest.duration = .microseconds(1_234_567)
      manifest.remarks = files.isEmpty ? [] : [Remark(.nothingMeasured), Remark(.noMachine, ["site": "a \"site\""])]
      manifest.loadEnd = files.isEmpty ? nil : .milliseconds(1_200)
      _ = try scratch.write(manifest.json, to: "manifest.json")
      #expect(try Manifest(directory: scratch.path) == manifest)
      #expect(try JSONSerialization.jsonObject(with: Data(manifest.json.utf8)) is [String: Any])
    }
  }

  @Test(arguments: [
    ("\"format\": 7", "\"format\": 8"), ("\"format\": 7", "\"format\": 1"), ("\"format\": 7", "\"format\": 5"),
    ("\"typed_remarks\": [],", ""), ("\"remarks\": [],", ""),
    ("\"world\"", "\"planet\""), ("latency.csv", "../latency.csv"),
    ("0.000000", "-1.0"), ("\"seed\": 18446744073709551615,", ""), ("\"rows\": 1", "\"rows\": \"1\""),
    ("\"rows\": 1", "\"rows\": -1"), ("0.000000", "0.0000000001"), ("\"verdict\"", "\"v\""),
    ("\"load_end_s\"", "\"l\""), ("\"summary\"", "\"s\""),
  ])
  func brokenManifestIsRefused(good: String, bad: String) throws {
    let scratch = try Scratch()
    var manifest = manifest
    manifest.files = [FileDigest(name: "latency.csv", rows: 1, bytes: 2, crc32: "0000abcd")]
    _ = try scratch.write(manifest.json.replacingOccurrences(of: good, with: bad), to: "manifest.json")
    #expect(throws: TraceError.self) { try Manifest(directory: scratch.path) }
  }

  @Test(arguments: [
    (#""p90_ms""#, #""p""#, "expected all or none"),
    (#""ok": 50"#, #""ok": -50"#, "found -50"),
    (#""late""#, #""simulated_s": 1, "intervals": {"METRIC": {"low": 2, "high": 1}}, "late""#, "low above high"),
    (#""late""#, #""simulated_s": 1, "standard_errors": {"luck": 1}, "late""#, "luck"),
  ])
  func brokenSummaryIsRefused(good: String, bad: String, problem: String) throws {
    let scratch = try Scratch()
    let bad = bad.replacing("METRIC", with: EstimatedMetric.allCases[0].rawValue)
    _ = try scratch.write(run(scratch.file("run")).json.replacing(good, with: bad), to: "manifest.json")
    let error = #expect(throws: TraceError.self) { try Manifest(directory: scratch.path) }
    #expect(error?.description.contains(problem) == true)
  }

  @Test func runLeavesEveryFileAndItsChecksum() throws {
    let scratch = try Scratch()
    let path = scratch.file("runs/a-simulated-1")
    let manifest = try run(path)
    #expect(try Manifest(directory: path) == manifest)
    #expect(
      manifest.files.map(\.name)
        == TraceFile.allCases.filter { !$0.needsNamespaces && ![.segments, .stops].contains($0) }.map(\.name))
    #expect(manifest.isComplete && manifest.verdict == "ok, 50 operations" && manifest.duration == .seconds(5))
    #expect(
      manifest.loadEnd == .seconds(4) && manifest.remarks == [Remark(.allFailed, ["count": 50])]
        && manifest.format == .current)
    #expect(manifest.summary?.total?.latencies?.p50 == .milliseconds(20) && manifest.summary?.measured == .seconds(4))
    #expect(manifest.summary?.readsFoundValues == false)
    #expect(try RunDirectory.verify(path) == [])
    #expect(try CSVReader<LatencyRow>.readAll(path: "\(path)/latency.csv").rows.count == 50)
    #expect(try CSVReader<LatencyWindowRow>.readAll(path: "\(path)/latency_windows.csv").rows.count == 5 * 4 * 3)
    #expect(try HistoryReader.readAll(path: "\(path)/history.jsonl").entries.count == 50)
    #expect(!FileManager.default.fileExists(atPath: "\(path)/manifest.json.new"))
  }

  /// A trace as a spreadsheet saves it, without trailing zeros in decimals.
  private func savedAgain(_ text: String, separator: String, mark: String, end: String, quote: String) -> String {
    text.split(separator: "\n").map { line in
      line.split(separator: ",", omittingEmptySubsequences: false).map { field in
        guard field.contains("."), Double(field) != nil else { return "\(quote)\(field)\(quote)" }
        let short = field.reversed().drop { $0 == "0" }.drop { $0 == "." }.reversed()
        return "\(quote)\(String(short).replacing(".", with: mark))\(quote)"
      }.joined(separator: separator) + end
    }.joined()
  }

  @Test(arguments: [
    (";", ",", "\r\n", "", String.Encoding.utf8), (",", ".", "\n", "", .utf8), (",", ",", "\n", "\"", .utf8),
    (";", ".", "\r\n", "\"", .utf8),
    ("\t", ",", "\r\n", "", .utf16),
  ])
  func tracesThatASpreadsheetSavedAgainAreAsTheyWereWritten(
    separator: String, mark: String, end: String, quote: String, encoding: String.Encoding
  ) throws {
    let scratch = try Scratch()
    let path = scratch.file("run")
    let manifest = try run(path)
    let latencies = try CSVReader<LatencyRow>.readAll(path: "\(path)/latency.csv").rows
    for file in manifest.files where file.name.hasSuffix(".csv") {
      let url = URL(fileURLWithPath: "\(path)/\(file.name)")
      let text = try String(contentsOf: url, encoding: .utf8)
      let saved = savedAgain(text, separator: separator, mark: mark, end: end, quote: quote)
      #expect(saved != text || file.rows == 0, "\(file.name)")
      try (mark == "," && encoding == .utf8 ? "\u{FEFF}" + saved : saved).write(
        to: url, atomically: true, encoding: encoding)
    }
    #expect(try RunDirectory.verify(path) == [])
    #expect(try CSVReader<LatencyRow>.readAll(path: "\(path)/latency.csv").rows == latencies)
    // A changed value is still detected.
    let url = URL(fileURLWithPath: "\(path)/latency.csv")
    let text = try String(contentsOf: url, encoding: encoding)
    try text.replacing("\(separator)\(quote)20\(quote)", with: "\(separator)\(quote)21\(quote)")
      .write(to: url, atomically: true, encoding: encoding)
    #expect(
      try RunDirectory.verify(path).map {
        if case .checksum("latency.csv", _, _) = $0 { true } else { false }
      } == [true])
  }

  @Test func blankRowsInASavedTraceChangeNothing() throws {
    let scratch = try Scratch()
    let path = scratch.file("run")
    try run(path)
    let latencies = try CSVReader<LatencyRow>.readAll(path: "\(path)/latency.csv").rows
    let text = try scratch.read("run/latency.csv").replacing("\n", with: "\n\n", maxReplacements: 2) + ",,,\n\n"
    try text.write(toFile: "\(path)/latency.csv", atomically: true, encoding: .utf8)
    #expect(try RunDirectory.verify(path) == [])
    #expect(try CSVReader<LatencyRow>.readAll(path: "\(path)/latency.csv").rows == latencies)
  }

  @Test func twoRunsWriteIdenticalBytes() throws {
    let scratch = try Scratch()
    let first = try run(scratch.file("a"))
    #expect(try run(scratch.file("b")) == first)
    #expect(try scratch.read("a/manifest.json") == scratch.read("b/manifest.json"))
  }

  @Test func anEarlierRunIsReplacedAndForeignFilesStay() throws {
    let scratch = try Scratch()
    try run(scratch.file("run"), count: 80)
    _ = try scratch.write("mine", to: "run/notes.txt")
    let manifest = try run(scratch.file("run"), complete: false)
    #expect(try scratch.read("run/notes.txt") == "mine")
    #expect(try Manifest(directory: scratch.file("run")) == manifest && !manifest.isComplete)
    #expect(try RunDirectory.verify(scratch.file("run")) == [])
  }

  @Test func aStartThatFailsPutsTheEarlierRunBack() throws {
    let scratch = try Scratch()
    let earlier = try run(scratch.file("run"))
    try traces(scratch.file("run")).directory.abandon()
    #expect(try Manifest(directory: scratch.file("run")) == earlier)
    #expect(try RunDirectory.verify(scratch.file("run")) == [])
    #expect(try ResultFolder.kept(in: scratch.file("run")) == [])
  }

  @Test func aFileIsKeptWheneverItsContentChanges() throws {
    let scratch = try Scratch()
    let kept = try ["one", "one", "two", "one"].map { try ResultFolder.write(Array($0.utf8), to: scratch.file("a")) }
    #expect(kept == [nil, nil, scratch.file(".previous/1/a"), scratch.file(".previous/2/a")])
    #expect(try [".previous/1/a", ".previous/2/a", "a"].map { try scratch.read($0) } == ["one", "two", "one"])
    #expect(try scratch.names() == [".previous", "a"])
  }

  @Test func damageIsDetected() throws {
    let scratch = try Scratch()
    try run(scratch.file("run"))
    let text = try scratch.read("run/latency.csv")
    _ = try scratch.write(text.replacingOccurrences(of: ",ok", with: ",OK"), to: "run/latency.csv")
    _ = try scratch.write("", to: "run/outages.csv")
    try FileManager.default.removeItem(atPath: scratch.file("run/faults.csv"))
    let kinds = try RunDirectory.verify(scratch.file("run")).map { String(describing: $0).prefix { $0 != ":" } }
    #expect(kinds == ["latency.csv", "outages.csv", "faults.csv"])
  }

  @Test func aDirectoryThatHoldsSomethingElseIsLeftAlone() throws {
    let scratch = try Scratch()
    try FileManager.default.createDirectory(atPath: scratch.file("home"), withIntermediateDirectories: false)
    _ = try scratch.write("mine", to: "home/latency.csv")
    #expect(throws: TraceError.notARunDirectory(path: scratch.file("home"))) { try traces(scratch.file("home")) }
    #expect(try scratch.read("home/latency.csv") == "mine")
    #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.file("home")) == ["latency.csv"])
  }

  @Test func twoProcessesDoNotShareADirectory() throws {
    let scratch = try Scratch()
    let first = try traces(scratch.file("run"))
    #expect(throws: TraceError.inUse(path: scratch.file("run"))) { try traces(scratch.file("run")) }
    _ = try first.finish(at: at(0), complete: true) { _ in nil }
  }

  @Test func aStartThatFailsLeavesNothing() throws {
    let scratch = try Scratch()
    _ = try scratch.write("", to: "file")
    #expect(throws: TraceError.self) { try traces(scratch.file("file/run")) }
    #expect(throws: TraceError.self) { try traces(scratch.file("runs/\(String(repeating: "x", count: 300))")) }
    #expect(try scratch.names() == ["file"])
    let directory = try RunDirectory(path: scratch.file("a/b"), manifest: manifest)
    #expect(try scratch.names() == ["a", "file"])
    directory.abandon()
    #expect(try scratch.names() == ["file"])
  }

  @Test func aRunThatWasKilledLeavesWholeRowsAndARunDirectory() throws {
    let scratch = try Scratch()
    do {
      let killed = try traces(scratch.file("run"))
      for index in 0..<3_000 {
        try killed.record(operation(sequence: UInt64(index), intended: Double(index), ended: Double(index) + 1))
      }
    }
    #expect(try Manifest(directory: scratch.file("run")).isComplete == false)
    let read = try CSVReader<LatencyRow>.readAll(path: scratch.file("run/latency.csv"))
    #expect(read.rows.count > 500 && read.rows.count <= 3_000 && !read.isTruncated)
    try run(scratch.file("run"))
  }

  @Test func runNamesMustBePlainFileNames() throws {
    #expect(try RunDirectory.name(spec: "quick.start", world: "simulated", seed: 7) == "quick.start-simulated-7")
    for bad in ["", ".", "..", "a/b", "-x", "a b", "é", String(repeating: "x", count: 101)] {
      #expect(throws: TraceError.badName(bad)) { try RunDirectory.name(spec: bad, world: "simulated", seed: 7) }
    }
  }
}
