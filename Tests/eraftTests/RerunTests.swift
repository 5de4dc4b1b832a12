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

  @Test("A run with other settings says what differs, and every earlier run is kept with its report")
  func rerun() throws {
    try run(rate: 10)
    for name in ["report.html", "notes.txt"] { _ = try scratch.file("out/\(name)", "") }
    let second = try run(rate: 20)
    #expect(second.code == 0)
    #expect(second.text.contains(":\n  workload[0].rate: 10/s -> 20/s\nThey are kept in \(out)/.previous/1\n"))
    #expect(exists("notes.txt") && exists(".previous/1/report.html") && !exists("report.html"))
    try run(rate: 30)
    #expect(try [".previous/1", ".previous/2", "."].map(rate(of:)) == [10, 20, 30])
    #expect(!exists(".previous/2/.previous") && !exists(".previous/2/report.html"))
  }

  @Test("A sweep takes neither a run's directory, nor a run that was put in place of a task")
  func mixedUp() throws {
    try run(rate: 10)
    #expect(try sweep(rate: 10).errors.joined().contains("holds a single run"))
    try FileManager.default.removeItem(atPath: out)
    try sweep(rate: 10)
    let plan = try SweepPlan(directory: out)
    #expect(try run(rate: 20, "--out", "\(out)/\(plan.tasks[0].run)").code == 0)
    let isComplete = plan.tasks.map { if case .complete = $0.result(of: plan, in: out) { true } else { false } }
    #expect(isComplete == [false, true])
  }

  @Test("A run that is repeated exactly is not kept twice, but an edited one is")
  func repetition() throws {
    try run(rate: 10)
    _ = try scratch.file("out/report.html", "")
    #expect(try !run(rate: 10).text.contains("kept"))
    #expect(!exists(".previous") && exists("report.html"))
    _ = try scratch.file("out/cost.csv", "edited")
    #expect(try run(rate: 10).text.contains("kept in \(out)/.previous/1\n"))
    #expect(try String(contentsOfFile: "\(out)/.previous/1/cost.csv", encoding: .utf8) == "edited")
  }

  @Test("A folder with another program's manifest.json is left alone")
  func foreignManifest() throws {
    try FileManager.default.createDirectory(atPath: out, withIntermediateDirectories: false)
    let names = ["cost.csv", "manifest.json", "report.html"]
    for name in names { _ = try scratch.file("out/\(name)", "{}") }
    let refused = try run(rate: 10)
    #expect(refused.code == 1 && refused.text.contains("not a run directory"), "\(refused)")
    #expect(try FileManager.default.contentsOfDirectory(atPath: out).sorted() == names)
    for name in names { #expect(try String(contentsOfFile: "\(out)/\(name)", encoding: .utf8) == "{}") }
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
    #expect(try [rate(of: ".previous/1"), rate(of: ".previous/2")] == [10, 20])
  }

  @Test("A sweep with other settings keeps the earlier sweep, also across an abandoned plan")
  func resweep() throws {
    try sweep(rate: 10)
    for name in ["report.html", "1-seed-1/notes.txt"] { _ = try scratch.file("out/\(name)", "") }
    #expect(try sweep(rate: 20, into: "--plan").errors.joined().contains("workload[0].rate: 10/s -> 20/s"))
    #expect(!exists("report.html"))
    #expect(try sweep(rate: 30).code == .success)
    #expect(try sweep(rate: 40).code == .success)
    #expect(try [".previous/1/2-seed-2", ".previous/2/2-seed-2", "2-seed-2"].map(rate(of:)) == [10, 30, 40])
    for name in ["report.html", "sweep.csv", "1-seed-1/notes.txt"] { #expect(exists(".previous/1/\(name)")) }
    #expect(try SweepCommand.parse(["--plan", "\(out)/.previous/1", "--gather"]).outcome().code == .success)
  }

  @Test("Adding values displaces nothing, and dropping values only the table")
  func otherValues() throws {
    try sweep(rate: 10)
    #expect(try !sweep(rate: 10, seeds: "0..2").errors.joined().contains("note:"))
    #expect(!exists(".previous"))
    #expect(try sweep(rate: 10, seeds: "[1]").errors.joined().contains("omits 2 of the earlier runs"))
    #expect(exists("3-seed-2") && exists(".previous/1/sweep.csv"))
  }

  @Test("--fresh keeps the earlier runs unless it has made the same bytes")
  func fresh() throws {
    try sweep(rate: 10)
    _ = try scratch.file("out/1-seed-1/notes.txt", "")
    #expect(try sweep(rate: 10, ["--fresh"]).errors == [])
    #expect(!exists(".previous") && exists("1-seed-1/notes.txt"))
    _ = try scratch.file("out/1-seed-1/latency.csv", "as if measured")
    #expect(try sweep(rate: 10, ["--fresh"]).errors.joined().contains("kept in \(out)/.previous/1"))
    #expect(try String(contentsOfFile: "\(out)/.previous/1/1-seed-1/latency.csv", encoding: .utf8) == "as if measured")
  }

  @Test("A sweep loses no file of the user's, and replaces no foreign plan.json")
  func ownFiles() throws {
    for folder in ["tasks", "unfinished"] {
      try FileManager.default.createDirectory(atPath: "\(out)/\(folder)", withIntermediateDirectories: true)
    }
    let staying = ["tasks/mine.yaml", "unfinished/chapter.tex", "report.html"]
    for name in staying + ["sweep.csv", "plan.json"] { _ = try scratch.file("out/\(name)", "mine") }
    #expect(try sweep(rate: 10).code == .unusable)
    #expect(try String(contentsOfFile: "\(out)/plan.json", encoding: .utf8) == "mine")
    try FileManager.default.removeItem(atPath: "\(out)/plan.json")
    #expect(try sweep(rate: 10).code == .success)
    for name in staying + [".previous/1/sweep.csv"] {
      #expect(try String(contentsOfFile: "\(out)/\(name)", encoding: .utf8) == "mine")
    }
  }

  @Test("While a command works on a plan, others may join it but not replace it")
  func oneWriter() throws {
    try sweep(rate: 10, into: "--plan")
    try withExtendedLifetime(SweepDirectory(out)) {
      for refused in [try sweep(rate: 20, into: "--plan"), try sweep(rate: 10, ["--fresh"])] {
        #expect(refused.code == .unusable)
        #expect(refused.errors.joined().contains("is being written by another process"))
      }
      #expect(try sweep(rate: 10).code == .success)
    }
    #expect(try rate(of: "1-seed-1") == 10)
    #expect(try sweep(rate: 20).code == .success)
  }

  @Test("A task rejects a spec that was not planned, and planning again restores it")
  func foreignSpec() throws {
    try sweep(rate: 10, into: "--plan")
    let planned = try String(contentsOfFile: "\(out)/tasks/1-seed-1.yaml", encoding: .utf8)
    _ = try scratch.file("out/tasks/1-seed-1.yaml", planned.replacing("10/s", with: "44/s"))
    let task = try SweepCommand.parse(["--plan", out, "--task", "1"])
    #expect(task.outcome().errors.joined().contains("is not the spec that was planned"))
    #expect(!exists("1-seed-1"))
    try sweep(rate: 10, into: "--plan")
    #expect(task.outcome().code == .success)
    #expect(try rate(of: "1-seed-1") == 10)
  }

  @Test("A run or a sweep that no machine can hold is refused before it displaces anything")
  func impossible() throws {
    try run(rate: 10)
    let refused = try run(rate: 10_000_000, "--set", "duration=300d", "--set", "record.windows=1h")
    #expect(refused.code == 2 && refused.text.contains("TB of disk space"), "\(refused)")
    let swept = try sweep(rate: 10_000_000, ["--set", "duration=300d", "--set", "record.windows=1h"])
    #expect(swept.code == .unusable && swept.errors.joined().contains("TB of disk space"), "\(swept)")
    #expect(try rate(of: ".") == 10)
    #expect(!exists(".previous") && !exists("plan.json"))
  }

  @Test("Differences name the innermost key, changed values first")
  func differences() {
    let found = SpecDifference.all(from: "{a: {b: 1}, c: [{d: 1}], e: [1]}", to: "{a: {}, c: [{d: 2}], e: [1, 2]}")
    #expect(found.map(\.description) == ["c[0].d: 1 -> 2", "e: [1] -> [1, 2]", "a.b: 1 -> (not set)"])
  }

  // A link to itself stands in for missing permissions, which root does not notice.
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
