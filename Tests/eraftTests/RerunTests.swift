import ArgumentParser
import Foundation
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftSweeps
@testable import eraft

@Suite("Reruns and the progress file")
struct RerunTests {
  private let scratch: Scratch
  private let spec: String
  private var out: String { "\(scratch.path)/out" }
  private var progressPath: String { "\(scratch.path)/progress.json" }

  init() throws {
    scratch = try Scratch()
    spec = try scratch.file(
      "tiny.yaml",
      """
      name: tiny
      duration: 1s
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}, heartbeat: 20ms, election_timeout: [100ms, 200ms]}
      workload: [{rate: 10/s}]
      """)
  }

  /// In a process of its own, because the command installs signal handlers.
  @discardableResult
  private func run(rate: Int, _ more: String...) throws -> (code: Int32, text: String) {
    let (process, pipe) = (Process(), Pipe())
    process.executableURL = URL(fileURLWithPath: RealProgram.path)
    process.arguments = ["run", spec, "--out", out, "--set", "workload[0].rate=\(rate)/s"] + more
    (process.standardOutput, process.standardError) = (pipe, pipe)
    try process.run()
    let text = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    return (process.terminationStatus, text)
  }

  @discardableResult
  private func sweep(rate: Int, seeds: String = "1..2", into option: String = "--out", _ more: [String] = []) throws
    -> CommandOutcome
  {
    let settings = ["--set", "workload[0].rate=\(rate)/s", "--set", "sweep.seed=\(seeds)"]
    return try SweepCommand.parse([spec, option, out] + settings + more).outcome()
  }

  private func exists(_ name: String) -> Bool { FileManager.default.fileExists(atPath: "\(out)/\(name)") }

  /// The rate of an intact run.
  private func rate(of name: String) throws -> Int? {
    #expect(try RunDirectory.verify("\(out)/\(name)").isEmpty)
    return try Manifest(directory: "\(out)/\(name)").spec.firstMatch(of: /rate: (\d+)/).flatMap { Int($0.1) }
  }

  @Test("A run with other settings says what differs and keeps one earlier run, with its report")
  func rerun() throws {
    try run(rate: 10)
    #expect(try !run(rate: 10).text.contains("replacing") && !exists(".previous"))
    for name in ["report.html", "notes.txt"] { _ = try scratch.file("out/\(name)", "") }
    let second = try run(rate: 20)
    #expect(second.code == 0 && second.text.contains(":\n  workload[0].rate: 10/s -> 20/s\nIt is kept"), "\(second)")
    #expect(try [rate(of: "."), rate(of: ".previous")] == [20, 10])
    #expect(exists("notes.txt") && exists(".previous/report.html") && !exists("report.html"))
    try run(rate: 30)
    #expect(try rate(of: ".previous") == 20)
    #expect(!exists(".previous/.previous") && !exists(".previous/report.html"))
  }

  @Test("A missing policy fails a run without decisions, which then displaces no complete run")
  func failedAttempt() throws {
    try run(rate: 10)
    for command in ["./missing", "sh, missing.sh"] {
      let failed = try run(rate: 20, "--set", "policy={name: external, epoch: 1s, command: [\(command)]}")
      #expect(failed.code == 2 && failed.text.contains("the policy's command"), "\(failed)")
    }
    let unused = try run(rate: 30, "--set", "policy={name: external, epoch: 1s, command: [sh, -c, read line]}")
    #expect(unused.code == 0 && unused.text.contains("before the first decision"), "\(unused)")
    #expect(try [rate(of: ".previous"), rate(of: ".previous-incomplete")] == [10, 20])
  }

  @Test("A sweep with other settings keeps the earlier sweep, also across an abandoned plan")
  func resweep() throws {
    try sweep(rate: 10)
    for name in ["report.html", "1-seed-1/notes.txt"] { _ = try scratch.file("out/\(name)", "") }
    #expect(try sweep(rate: 20, into: "--plan").errors.joined().contains("workload[0].rate: 10/s -> 20/s"))
    #expect(!exists("report.html"))
    #expect(try sweep(rate: 30).code == .success)
    #expect(try [rate(of: "2-seed-2"), rate(of: ".previous/2-seed-2")] == [30, 10])
    for name in ["report.html", "sweep.csv", "1-seed-1/notes.txt"] { #expect(exists(".previous/\(name)")) }
  }

  @Test("Adding and dropping values replaces nothing")
  func otherValues() throws {
    try sweep(rate: 10)
    #expect(try !sweep(rate: 10, seeds: "0..2").errors.joined().contains("note:"))
    #expect(try sweep(rate: 10, seeds: "[1]").errors.joined().contains("omits 2 of the earlier runs"))
    #expect(!exists(".previous") && !exists(".previous-incomplete"))
  }

  @Test("Differences name the innermost key, changed values first")
  func differences() {
    let found = SpecDifference.all(from: "{a: {b: 1}, c: [{d: 1}], e: [1]}", to: "{a: {}, c: [{d: 2}], e: [1, 2]}")
    #expect(found.map(\.description) == ["c[0].d: 1 -> 2", "e: [1] -> [1, 2]", "a.b: 1 -> (not set)"])
  }

  // Links to themselves stand in for missing permissions, which root does not notice.

  @Test("--fresh fails if it cannot discard a result")
  func undeletableResult() throws {
    try sweep(rate: 10, into: "--plan")
    try FileManager.default.createSymbolicLink(atPath: "\(out)/1-seed-1", withDestinationPath: "1-seed-1")
    let outcome = try sweep(rate: 10, into: "--plan", ["--fresh"])
    #expect(outcome.code == .violation && outcome.errors.joined().contains("1-seed-1/task.json"))
  }

  @Test("A directory that cannot be listed makes a policy's inputs unknown")
  func unlistableInputs() throws {
    let policy = try scratch.file("policy.py", "open('weights/latest')")
    func isKnown() -> Bool {
      var inputs = PolicyInputs()
      return inputs.fingerprint(of: ["python3", policy], parameters: []).isComplete
    }
    #expect(isKnown())
    try FileManager.default.createSymbolicLink(atPath: "\(scratch.path)/weights", withDestinationPath: "weights")
    #expect(!isKnown())
  }

  private struct Report: Decodable, Equatable {
    var done, total: Double
    var unit, out: String
  }

  private func progress() throws -> Report {
    try JSONDecoder().decode(Report.self, from: Data(contentsOf: URL(fileURLWithPath: progressPath)))
  }

  @Test("The progress of a run is in seconds")
  func runProgress() throws {
    for path in [scratch.path, "\(scratch.path)/nowhere/file"] {
      #expect(try run(rate: 10, "--progress-file", path).code == 2 && !exists("."))
    }
    try run(rate: 10, "--progress-file", progressPath)
    #expect(try progress() == Report(done: 1, total: 1, unit: "s", out: out))
  }

  @Test("The progress of a sweep counts kept runs")
  func sweepProgress() throws {
    let option = ["--progress-file", progressPath]
    try sweep(rate: 10, option)
    #expect(try progress() == Report(done: 2, total: 2, unit: "runs", out: out))
    try sweep(rate: 10, seeds: "1..3", into: "--plan", option)
    #expect(try progress() == Report(done: 2, total: 3, unit: "runs", out: out))
    _ = try SweepCommand.parse(["--plan", out, "--task", "3"] + option).outcome()
    #expect(try progress() == Report(done: 1, total: 1, unit: "runs", out: out))
  }

  @Test("Updates are rate-limited, except the last")
  func rateLimit() throws {
    let file = ProgressFile(path: progressPath, total: 3, unit: .runs, out: "relative")
    file.update(done: 1, wallSeconds: 0)
    file.update(done: 2, wallSeconds: 0.1)
    #expect(try progress().done == 1 && progress().out.hasPrefix("/"))
    file.finish()
    #expect(try progress().done == 2)
  }
}
