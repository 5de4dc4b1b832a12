import ArgumentParser
import Foundation
import RaftTraces
import Testing

@testable import RaftExperiment
@testable import RaftSweeps
@testable import eraft

@Suite("Sweeps by tasks")
struct SweepPlanTests {
  private let scratch: Scratch
  private let spec: String

  init() throws {
    scratch = try Scratch()
    spec = try scratch.file(
      "tiny.yaml",
      """
      name: tiny
      duration: 2s
      warmup: 500ms
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}, heartbeat: 20ms, election_timeout: [100ms, 200ms]}
      workload: [{rate: 100/s, mix: ycsb-a}]
      record: {latency: none}
      sweep: {seed: 1..4}
      """)
  }

  private func sweep(_ arguments: String...) throws -> CommandOutcome { try SweepCommand.parse(arguments).outcome() }

  private func table(_ directory: String) throws -> String {
    try String(contentsOfFile: "\(directory)/sweep.csv", encoding: .utf8)
  }

  private func path(_ name: String) -> String { "\(scratch.path)/\(name)" }

  /// The creation time of a run directory, which changes if the run is repeated.
  private func identity(_ directory: String) throws -> Date {
    // Not the inode number, which a new file may reuse.
    let facts = try FileManager.default.attributesOfItem(atPath: "\(directory)/manifest.json")
    return try #require(facts[.modificationDate] as? Date)
  }

  @Test("Tasks in any order, some run twice, produce the same table as a plain sweep")
  func tasks() throws {
    let (plain, plan) = (path("plain"), path("plan"))
    #expect(try sweep(spec, "--out", plain).code == .success)
    #expect(try sweep(spec, "--plan", plan).output[0].hasPrefix("tiny: 4 tasks in \(plan)"))
    #expect(!FileManager.default.fileExists(atPath: "\(plan)/1-seed-1"))
    #expect(try sweep("--plan", plan, "--task", "4").output == ["4-seed-4: pass"])
    #expect(try sweep("--plan", plan, "--task", "1").code == .success)

    let partly = try sweep("--plan", plan, "--gather")
    #expect(partly.code == .violation)
    #expect(partly.output.contains("missing: 2-3"))
    #expect(try table(plan).split(separator: "\n").count == 3)

    let first = try identity("\(plan)/4-seed-4")
    #expect(try sweep("--plan", plan, "--task", "2..4").code == .success)
    #expect(try identity("\(plan)/4-seed-4") == first)
    #expect(try sweep("--plan", plan, "--gather").code == .success)
    #expect(try table(plan) == table(plain))
    #expect(try RunDirectory.verify("\(plan)/2-seed-2").isEmpty)
    #expect(!FileManager.default.fileExists(atPath: "\(plan)/unfinished"))
  }

  @Test("A task's spec is self-contained: eraft run produces the same run from it")
  func specs() throws {
    _ = try sweep(spec, "--plan", path("plan"))
    let task = try SpecLoader.load(path: path("plan/tasks/3-seed-3.yaml")).spec
    #expect(task.seed == 3 && task.sweep.isEmpty)
    #expect(try SpecLoader.loadSweep(path: spec)?.runs[2].spec == task)
  }

  @Test("Repeating a sweep resumes it: only missing runs are executed")
  func resumes() throws {
    let out = path("runs")
    #expect(try sweep(spec, "--out", out).code == .success)
    let (text, first, second) = try (table(out), identity("\(out)/1-seed-1"), identity("\(out)/2-seed-2"))
    try FileManager.default.removeItem(atPath: "\(out)/2-seed-2")
    #expect(try sweep(spec, "--out", out).code == .success)
    #expect(try identity("\(out)/1-seed-1") == first)
    #expect(try table(out) == text)
    #expect(try sweep(spec, "--out", out, "--fresh").code == .success)
    #expect(try identity("\(out)/1-seed-1") != first)
    #expect(try identity("\(out)/2-seed-2") != second)
    #expect(try table(out) == text)
  }

  @Test("With --fail-fast, no run starts after one has failed", arguments: [false, true])
  func failsFast(isAsked: Bool) throws {
    let policy = "policy={name: external, command: [sh, -c, 'read x; echo []; exit 3'], epoch: 500ms, on_failure: stop}"
    let arguments = [spec, "--out", path("runs"), "--jobs", "1", "--set", policy] + (isAsked ? ["--fail-fast"] : [])
    #expect(try SweepCommand.parse(arguments).outcome().code != .success)
    #expect(try table(path("runs")).split(separator: "\n").count { $0.contains("at decision 1,") } == (isAsked ? 1 : 4))
  }

  @Test("A changed spec is rerun and replaces the old run")
  func changed() throws {
    let out = path("runs")
    #expect(try sweep(spec, "--out", out).code == .success)
    let old = try table(out)
    #expect(try sweep(spec, "--out", out, "--set", "workload[0].rate=50/s").code == .success)
    #expect(try table(out) != old)
    #expect(try Manifest(directory: "\(out)/1-seed-1").spec.contains("50/s"))
    #expect(try FileManager.default.contentsOfDirectory(atPath: out).count { $0 != ".previous" } == 4 + 3)
  }

  private func runs(in directory: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: directory).filter { $0.first?.isNumber == true }.sorted()
  }

  @Test("A sweep with more values keeps its complete runs under their new numbers")
  func widened() throws {
    let out = path("runs")
    #expect(try sweep(spec, "--out", out, "--set", "sweep.seed=[2, 4]").code == .success)
    let kept = try [identity("\(out)/1-seed-2"), identity("\(out)/2-seed-4")]
    #expect(try sweep(spec, "--plan", out, "--set", "sweep.seed=1..10").code == .success)
    #expect(try runs(in: out) == ["02-seed-2", "04-seed-4"])
    #expect(try [identity("\(out)/02-seed-2"), identity("\(out)/04-seed-4")] == kept)
    #expect(try sweep("--plan", out, "--gather").output.contains("missing: 1,3,5-10"))

    // The run of a dropped value stays, and an outdated one is replaced rather than kept with the new one.
    #expect(try sweep(spec, "--out", out, "--set", "sweep.seed=[4]", "--set", "duration=1s").code == .success)
    #expect(try runs(in: out) == ["02-seed-2", "1-seed-4"])
    #expect(try Manifest(directory: "\(out)/1-seed-4").spec.contains("duration: 1s"))
  }

  @Test("Runs whose names differ only in their numbers can be reordered")
  func reordered() throws {
    let out = path("runs")
    let (first, second) = (String(repeating: "a", count: 60) + "1", String(repeating: "a", count: 60) + "2")
    #expect(try sweep(spec, "--out", out, "--set", "sweep={name: [\(first), \(second)]}").code == .success)
    let kept = try runs(in: out).map { try identity("\(out)/\($0)") }
    #expect(try sweep(spec, "--plan", out, "--set", "sweep={name: [\(second), \(first)]}").code == .success)
    #expect(try runs(in: out).map { try identity("\(out)/\($0)") } == kept.reversed())
    #expect(try sweep("--plan", out, "--gather").code == .success)
  }

  @Test(
    "Logs, plots and specs in a policy's folder do not invalidate runs",
    arguments: [
      ("sweep.log", false), ("policy.log", false), ("sweep.log.1", false), ("nohup.out", false), ("wider.yaml", false),
      ("notes.txt", false), ("cost.png", false), (".policy.py.swp", false), ("policy.py", true), ("helper.py", true),
      ("weights.npz", true), ("settings.yaml", true),
    ])
  func besidePolicy(name: String, invalidates: Bool) throws {
    let policy = try scratch.file("policy.py", "open('settings.yaml'); open('policy.log', 'w')")
    func checksums() throws -> [String] {
      let choice = "policy={name: external, command: [python3, '\(policy)']}"
      let timeout = "group.election_timeout=[1s, 2s]"
      _ = try sweep(spec, "--plan", path("plan"), "--set", "system=geo-raft", "--set", timeout, "--set", choice)
      return try SweepPlan(directory: path("plan")).tasks.map(\.checksum)
    }
    let before = try checksums()
    _ = try scratch.file(name, "changed")
    #expect((try checksums() != before) == invalidates)
  }

  @Test("A fault without a target gets a remark")
  func missedFault() throws {
    let outcome = try sweep(
      spec, "--out", path("runs"), "--set", "sweep.seed=[1]", "--set", "faults=[{at: 1s, restart: any}]")
    #expect(outcome.output.contains { $0.contains("a fault was not injected: restart any at 1 s") }, "\(outcome)")
  }

  @Test("A damaged run is kept, and made again")
  func replacement() throws {
    let out = path("runs")
    #expect(try sweep(spec, "--out", out).code == .success)
    try FileManager.default.removeItem(atPath: "\(out)/1-seed-1/task.json")
    let outcome = try sweep("--plan", out)
    #expect(outcome.code == .success)
    #expect(outcome.errors == ["eraft: note: the earlier results are kept in \(out)/.previous/1"])
    #expect(try RunDirectory.verify("\(out)/.previous/1/1-seed-1").isEmpty)
  }

  @Test("Printed commands can be pasted into a shell, whatever the directory's name")
  func shownCommands() throws {
    let shown = try sweep(spec, "--plan", path("it's here")).output[0]
    #expect(shown.contains("the rest here:  eraft sweep --plan '\(scratch.path)/it'\\''s here'\n"))
  }

  @Test("The leftovers of a killed task block nothing, and are removed when the sweep completes")
  func leftovers() throws {
    let plan = path("plan")
    _ = try sweep(spec, "--plan", plan)
    let left = "\(plan)/unfinished/1-seed-1.elsewhere-7"
    try FileManager.default.createDirectory(atPath: left, withIntermediateDirectories: true)
    try Data("{".utf8).write(to: URL(fileURLWithPath: "\(left)/manifest.json"))
    #expect(try sweep("--plan", plan, "--task", "1").code == .success)
    #expect(try sweep("--plan", plan).code == .success)
    #expect(!FileManager.default.fileExists(atPath: "\(plan)/unfinished"))
  }

  @Test("A failed task leaves its reason for the table, until it succeeds")
  func reasons() throws {
    let plan = path("plan")
    _ = try sweep(spec, "--plan", plan)
    let taken = "\(plan)/2-seed-2"
    try FileManager.default.createDirectory(atPath: taken, withIntermediateDirectories: true)
    try Data("mine".utf8).write(to: URL(fileURLWithPath: "\(taken)/notes.txt"))
    #expect(try sweep("--plan", plan, "--task", "2").code == .violation)
    let gathered = try sweep("--plan", plan, "--gather")
    #expect(gathered.errors.count == 1 && gathered.errors[0].contains("2-seed-2"))
    #expect(try table(plan).contains("2-seed-2,2,,") && gathered.output.contains("missing: 1,3-4"))
    try FileManager.default.removeItem(atPath: taken)
    #expect(try sweep("--plan", plan).code == .success)
  }

  @Test("A plan from another build, a broken plan and a missing plan are rejected")
  func refusals() throws {
    let plan = path("plan")
    #expect(try sweep("--plan", plan, "--gather").code == .unusable)
    _ = try sweep(spec, "--plan", plan)
    #expect(try sweep("--plan", plan, "--task", "5").errors == ["eraft: --task: found 5, expected at most 4"])
    let file = "\(plan)/plan.json"
    let text = try String(contentsOfFile: file, encoding: .utf8)
    let own = try SweepPlan.ownProgram.get()
    try Data(text.replacing(own, with: "00000000").utf8).write(to: URL(fileURLWithPath: file))
    let other = try sweep("--plan", plan, "--task", "1")
    #expect(other.code == .unusable && other.errors[0].contains("another build"))
    try Data(text.replacing("1-seed-1", with: "../../1").utf8).write(to: URL(fileURLWithPath: file))
    #expect(try sweep("--plan", plan, "--gather").code == .unusable)
  }

  @Test(
    "Conflicting options are rejected",
    arguments: [
      "", "--task 1", "--gather", "spec.yaml --gather", "spec.yaml --plan a --out b", "--plan a --out b",
      "--plan a --task 1 --gather", "--plan a --task 0", "--plan a --task 3..1", "--plan a --task 1.5",
      "--plan a --set seed=1", "spec.yaml --sbatch --mem=1G", "spec.yaml --plan a --slurm",
    ])
  func contradictions(line: String) {
    #expect(throws: (any Error).self) { try SweepCommand.parse(line.split(separator: " ").map(String.init)) }
  }

  @Test("Task numbers in job array syntax")
  func ranges() {
    #expect(SweepTaskRange.text([1, 2, 3, 7, 9, 10]) == "1-3,7,9-10")
    #expect(SweepTaskRange.text([]) == "")
    #expect(SweepTaskRange(argument: "7..12")?.numbers == 7...12)
  }

  /// Mock Slurm commands. Array elements run sequentially, and element 3 is killed the first time.
  private static let slurm = [
    "sbatch": """
    printf '%s\\n' "$@" >"$0.arguments"
    cat >"$0.script"
    for argument; do case $argument in --array=*) list=${argument#*=} ;; esac; done
    for range in $(echo "$list" | tr , ' '); do
      for element in $(seq "${range%-*}" "${range#*-}"); do
        if [ "$element" = 3 ] && [ ! -e "$0.killed" ]; then touch "$0.killed"; continue; fi
        SLURM_ARRAY_TASK_ID=$element sh "$0.script" >/dev/null
      done
    done
    echo '42;cluster'
    """,
    "squeue": "echo 'slurm_load_jobs error: Invalid job id specified' >&2; exit 1",
    "scontrol": "echo 'MaxArraySize            = 1001'",
  ]

  @Test("A job array produces the same table, and repeating the command runs the missing tasks")
  func slurm() throws {
    for (name, text) in Self.slurm {
      let path = try scratch.file(name, "#!/bin/sh\n\(text)\n")
      try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
    }
    func submit() throws -> (code: Int32, output: String) {
      let (process, output) = (Process(), Pipe())
      process.executableURL = URL(fileURLWithPath: RealProgram.path)
      process.arguments = ["sweep", spec, "--out", path("array"), "--slurm", "--sbatch", "--partition=long"]
      process.environment = ["PATH": "\(scratch.path):/usr/bin:/bin"]
      process.standardOutput = output
      try process.run()
      let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      process.waitUntilExit()
      return (process.terminationStatus, text)
    }
    func arguments() throws -> [Substring] {
      try String(contentsOfFile: path("sbatch.arguments"), encoding: .utf8).split(separator: "\n")
    }
    let first = try submit()
    #expect(first.code == 1 && first.output.contains("missing: 3\n"), "\(first)")
    #expect(try arguments().contains("--array=1-4") && arguments().last == "--partition=long")
    let second = try submit()
    #expect(second.code == 0, "\(second)")
    #expect(try arguments().contains("--array=1-1"))
    _ = try sweep(spec, "--out", path("plain"))
    // The array ran a different binary than this process, which must not affect the table.
    #expect(try table(path("array")) == table(path("plain")))
  }
}
