import Foundation
import Raft
import Testing

@testable import RaftTraces

@Suite("Adding a trace to a finished run")
struct AddedTraceTests {
  private let row = WireRow(
    sent: .zero, arrived: nil, from: "us-east-1.0", to: "us-west-2.0", group: "g0", message: "heartbeat", bytes: 44)

  /// Writes a run directory as a run would, with the switch's control commands if `switchCommands` is set.
  private func run(_ path: String, verdict: String? = "pass", switchCommands: Bool = true) throws {
    let manifest = Manifest(name: "quick", world: "netns", seed: 1, spec: "name: quick\n", version: "0.1.0")
    let traces = try RunTraces(
      path: path, manifest: manifest, recorder: Recorder(names: threeSites(), settings: try RecorderSettings()),
      history: true, switchCommands: switchCommands)
    traces.recorder.recordSwitchCommand("go", at: at(-1_500))
    _ = try traces.finish(at: at(1_000), complete: true) { _ in verdict }
  }

  @Test func onlyRunsWithASwitchRecordItsCommands() throws {
    let scratch = try Scratch()
    try run(scratch.file("with"))
    try run(scratch.file("without"), switchCommands: false)
    #expect(try scratch.read("with/switch.csv") == "at_s,order\n-1.500000,go\n")
    #expect(try Manifest(directory: scratch.file("with")).files.contains { $0.name == "switch.csv" })
    #expect(!FileManager.default.fileExists(atPath: scratch.file("without/switch.csv")))
    #expect(try RunDirectory.verify(scratch.file("without")) == [])
  }

  @Test func theManifestListsItInOrderWithItsChecksum() throws {
    let scratch = try Scratch()
    try run(scratch.file("run"))
    for count in [3, 1] {
      let directory = try RunDirectory(ended: scratch.file("run"))
      let trace = try AddedTrace<WireRow>(to: directory)
      for _ in 0..<count { try trace.write(row) }
      let manifest = try trace.finish()
      #expect(manifest.files.map(\.name).suffix(3) == ["switch.csv", "wire.csv", "history.jsonl"])
      #expect(manifest.files.first { $0.name == "wire.csv" }?.rows == count)
      #expect(try Manifest(directory: scratch.file("run")) == manifest)
      #expect(try RunDirectory.verify(scratch.file("run")) == [])
      #expect(try CSVReader<WireRow>.readAll(path: scratch.file("run/wire.csv")).rows.count == count)
    }
    let links = try AddedTrace<LinkRow>(to: try RunDirectory(ended: scratch.file("run"))).finish()
    #expect(links.files.map(\.name).suffix(4) == ["switch.csv", "links.csv", "wire.csv", "history.jsonl"])
  }

  @Test func anUnfinishedTraceLeavesTheRunUnchanged() throws {
    let scratch = try Scratch()
    try run(scratch.file("run"))
    let before = try scratch.read("run/manifest.json")
    do {
      let trace = try AddedTrace<WireRow>(to: try RunDirectory(ended: scratch.file("run")))
      try trace.write(row)
    }
    #expect(try scratch.read("run/manifest.json") == before)
    let names = try FileManager.default.contentsOfDirectory(atPath: scratch.file("run"))
    #expect(!names.contains { $0.hasPrefix("wire") })
  }

  /// Wherever the process is killed, the files match the manifest.
  @Test func theManifestAlwaysMatchesTheFilesItLists() throws {
    let scratch = try Scratch()
    try run(scratch.file("run"))
    do {
      let first = try AddedTrace<WireRow>(to: try RunDirectory(ended: scratch.file("run")))
      try first.write(row)
      try first.finish { manifest in
        // The file is in place, and the manifest on disk is still the old one.
        #expect(manifest.files.contains { $0.name == "wire.csv" })
        #expect((try? RunDirectory.verify(scratch.file("run"))) == [])
      }
    }
    try AddedTrace<WireRow>(to: try RunDirectory(ended: scratch.file("run"))).finish { _ in
      #expect((try? RunDirectory.verify(scratch.file("run"))) == [])
      #expect((try? Manifest(directory: scratch.file("run")))?.files.contains { $0.name == "wire.csv" } == false)
    }
  }

  @Test func aDirectoryInUseOrWithoutARunIsRejected() throws {
    let scratch = try Scratch()
    try run(scratch.file("run"))
    let other = try RunDirectory(ended: scratch.file("run"))
    #expect(throws: TraceError.inUse(path: scratch.file("run"))) { try RunDirectory(ended: scratch.file("run")) }
    #expect(other.path == scratch.file("run"))
    try FileManager.default.createDirectory(atPath: scratch.file("home"), withIntermediateDirectories: false)
    #expect(throws: TraceError.notARunDirectory(path: scratch.file("home"))) {
      try RunDirectory(ended: scratch.file("home"))
    }
  }

  @Test(arguments: ["pass", "unknown", nil])
  func failedLinkChecksMakeARunInvalidUntilTheyPass(verdict: String?) throws {
    let scratch = try Scratch()
    try run(scratch.file("run"), verdict: verdict)
    for (isRight, expected) in [(false, "invalid"), (false, "invalid"), (true, verdict), (true, verdict)] {
      try AddedTrace<LinkRow>(to: try RunDirectory(ended: scratch.file("run"))).finish {
        $0.judge(linksAreAsConfigured: isRight)
      }
      let manifest = try Manifest(directory: scratch.file("run"))
      #expect(manifest.verdict == expected)
      #expect(manifest.overruled == (isRight ? nil : verdict))
    }
  }

  @Test func aRunWhoseClientsSawSomethingWrongStaysFailed() throws {
    let scratch = try Scratch()
    try run(scratch.file("run"), verdict: "fail")
    try AddedTrace<LinkRow>(to: try RunDirectory(ended: scratch.file("run"))).finish {
      $0.judge(linksAreAsConfigured: false)
    }
    #expect(try Manifest(directory: scratch.file("run")).verdict == "fail")
  }
}
