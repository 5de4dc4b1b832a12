import ArgumentParser
import Foundation
import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces
import Testing

@testable import eraft

@Suite("What sweeps and reruns leave: costs, remarks, text and no stale files")
struct SweepOutputTests {
  private static let spec = """
    name: tiny
    duration: 1s
    sites: [us-east-1]
    group: {voters: {us-east-1: 3}, leader: us-east-1}
    spot: {start_up: 0s}
    workload: [{rate: 20/s, mix: ycsb-a, keys: {count: 10}}]

    """

  private let scratch: Scratch
  private var directory: String { "\(scratch.path)/out" }

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func sweep(_ keys: String, _ overrides: String...) throws -> CommandOutcome {
    let path = try scratch.file("tiny.yaml", Self.spec + keys)
    let outcome = try SweepCommand.parse(
      [path, "--out", directory, "--jobs", "1"] + overrides.flatMap { ["--set", $0] }
    )
    .outcome()
    #expect(outcome.code == .success, "\(outcome)")
    return outcome
  }

  private func column(_ name: String, of file: String = "sweep.csv") throws -> [String] {
    let reader = try FieldReader(path: "\(directory)/\(file)")
    var cells: [String] = []
    while try reader.next() { cells.append(reader.text(try reader.column(name))) }
    return cells
  }

  @Test("Each system of a sweep is billed, and runs without the keys of the others")
  func systems() throws {
    let outcome = try sweep(
      "fleet: {observers: {us-east-1: 1}}\nsweep: {system: [raft, multi-raft, geo-raft]}", "group.count=2")
    let costs = try column("cost_usd").compactMap { Double($0) }
    try #require(costs.count == 3)
    #expect(0 < costs[0] && costs[0] < costs[2] && costs[2] < costs[1], "three, six and four machines")
    #expect(outcome.errors.joined().contains("applies only to the runs of geo-raft"))
  }

  @Test("A fleet that no system of the sweep has is still an error")
  func fleetWithoutSystem() {
    #expect(throws: SpecError.self) {
      try SpecLoader.parseSweep(Self.spec + "fleet: {observers: {us-east-1: 1}}\nsweep: {system: [raft, multi-raft]}")
    }
  }

  @Test("Systems on machines without a price run unbilled, with a warning")
  func noPrices() throws {
    let sweep = try #require(
      try SpecLoader.parseSweep(Self.spec + "resources: ideal\nsweep: {system: [raft, multi-raft]}"))
    #expect(sweep.runs.map(\.spec.costs) == [nil, nil])
    #expect(sweep.warnings.contains { $0.description.contains("its cost is unknown") })
  }

  @Test("The cost of a run without a bill is empty")
  func unknownCost() throws {
    try sweep("costs: none\nsweep: {system: [raft, geo-raft]}")
    #expect(try column("cost_usd") == ["", ""])
    let run = try column("run")[1]
    #expect(try column("cost_usd", of: "\(run)/epochs.csv") == [""])
    #expect(RunCheck(directory: "\(directory)/\(run)").outcome().code == .success)
  }

  @Test("A verdict comes with its remarks")
  func remarks() throws {
    let outcome = try sweep(
      "faults: [{at: 0s, partition: [[us-east-1.0], [us-east-1.1], [us-east-1.2]]}]\nsweep: {seed: [1, 2]}")
    #expect(outcome.output[0].contains("pass, see remarks"))
    #expect(
      outcome.output.contains { $0.hasPrefix("remark: 1-seed-1: ") && $0.hasSuffix("[error, all-failed, 2 of 2 runs]") }
    )
    #expect(!outcome.output.contains { $0.hasPrefix("remark: 2-seed-2: ") })
  }

  @Test("The printed table counts the operations that its latencies omit")
  func shedOperations() throws {
    let outcome = try sweep(
      "resources: {preset: m5.large, egress: 8Mbps}\nrecord: {history: false}\nsweep: {seed: [1]}", "duration=30s",
      "workload=[{mix: ycsb-c, rate: 400/s, value: 4KiB, keys: {count: 10}}]")
    let lines = outcome.output[0].replacing(",", with: "").split(separator: "\n").map { $0.split(separator: " ") }
    #expect(try column("shed") != ["0"])
    for name in ["failed", "shed", "unknown"] {
      let place = try #require(lines[0].firstIndex(of: name[...]))
      #expect(try [lines.last.map { String($0[place]) }] == column(name))
    }
  }

  @Test func aRemarkWithASemicolonStaysOneRemarkInTheTable() throws {
    try sweep("faults: [{at: 7s, crash: all}]\nsweep: {seed: [1]}", "duration=25s", "workload[0].mix=ycsb-a")
    let remarks = try Manifest(directory: "\(directory)/1-seed-1").remarks
    try #require(remarks.contains { $0.text.contains("; ") })
    #expect(try column("remarks").map { $0.split(separator: "; ").count } == [remarks.count])
    #expect(try column("remark_codes") == [remarks.map(\.code).joined(separator: " ")])
  }

  @Test("Labels that look like formulas are escaped, and read back as they were")
  func formulas() throws {
    let labels = ["=1+1", "+2 observers", "@x", "-5% busy", "'=kept", "'plain", "-5.5"]
    try sweep("sweep: {case: {\(labels.map { "\"\($0)\": {}" }.joined(separator: ", "))}}")
    let lines = try String(contentsOfFile: "\(directory)/sweep.csv", encoding: .utf8).split(separator: "\n")
    let written = lines.dropFirst().map { $0.split(separator: ",")[1] }
    #expect(written == ["'=1+1", "'+2 observers", "'@x", "'-5% busy", "''=kept", "'plain", "-5.5"])
    #expect(try column("case") == labels)
  }

  @Test("Text in traces is escaped too, except in older formats")
  func traces() throws {
    let (run, reasons) = (try scratch.run(nil), ["=1+1", "-5%\nbusy", "'@x", "\t=x, y"])
    let path = "\(run)/faults.csv"
    let writer = try CSVWriter<FaultRow>(path: path)
    let outcome = try #require(FaultOutcome.allCases.first)
    try writer.write(
      contentsOf: reasons.map { FaultRow(at: .zero, fault: "crash", target: $0, resolved: nil, outcome: outcome) })
    _ = try writer.close()
    #expect(try CSVReader<FaultRow>.readAll(path: path).rows.map(\.target) == reasons)
    _ = try scratch.file(
      "run/manifest.json",
      Manifest(directory: run).json.replacing("\"format\": 7", with: "\"format\": 2")
        .replacing("\"typed_remarks\": [],", with: ""))
    #expect(try CSVReader<FaultRow>.readAll(path: path).rows.map(\.target) == reasons.map { "'" + $0 })
  }

  @Test("A rerun sets aside what eraft derived from the old data, and nothing else", arguments: [true, false])
  func staleOutputs(isSweep: Bool) throws {
    func make(seed: Int) throws {
      if isSweep { return _ = try sweep("sweep: {seed: [\(seed)]}") }
      _ = try ExperimentRun(SpecLoader.parse(Self.spec, seed: UInt64(seed)).spec, directory: directory).run()
    }
    try make(seed: 1)
    try FileManager.default.createDirectory(atPath: "\(directory)/figures", withIntermediateDirectories: false)
    let stale = ["report.html", "ok-against-seed.png", "figures/overview.svg", "figures/tail.csv"]
    let kept = ["notes.txt", "figures/mine.png"]
    for name in stale + kept { _ = try scratch.file("out/\(name)", "old") }
    _ = try scratch.file("out/figures/.eraft-plot", "# 1234\ntail.csv\n../notes.txt\n")
    try make(seed: 2)
    #expect((stale + kept).filter { FileManager.default.fileExists(atPath: "\(directory)/\($0)") } == kept)
    #expect((stale + kept).filter { FileManager.default.fileExists(atPath: "\(directory)/.previous/1/\($0)") } == stale)
  }
}
