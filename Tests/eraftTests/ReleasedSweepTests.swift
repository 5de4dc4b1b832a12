import ArgumentParser
import Foundation
import RaftExperiment
import Testing

@testable import RaftSweeps
@testable import eraft

/// The plan that a release made of its `sweep.yaml`, with the first of its four tasks complete and the table that the release gathered.
@Suite("A sweep plan of 0.2.0, or 0.4.0 to 0.6.0")
struct ReleasedSweepTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Released").path

  private static let commits = ["52b7f913", "0872fda2", "eb27b380", "97bf58dc"]

  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func copyPlan(of commit: String) throws -> String {
    let plan = "\(scratch.path)/plan"
    try FileManager.default.copyItem(atPath: "\(Self.folder)/\(commit)/plan", toPath: plan)
    return plan
  }

  private func firstRow(in directory: String) throws -> [Substring: Substring] {
    let lines = try String(contentsOfFile: "\(directory)/sweep.csv", encoding: .utf8).split(separator: "\n")
    try #require(lines.count == 2)
    let cells = lines.map { $0.split(separator: ",", omittingEmptySubsequences: false) }
    return Dictionary(uniqueKeysWithValues: zip(cells[0], cells[1]))
  }

  @Test("Its tasks and their specs load", arguments: commits)
  func tasks(commit: String) throws {
    let plan = try copyPlan(of: commit)
    let tasks = try SweepPlan(directory: plan).tasks
    #expect(tasks.map(\.values) == [["20ms", "1"], ["20ms", "2"], ["30ms", "1"], ["30ms", "2"]])
    let runs = try #require(try SpecLoader.loadSweep(path: "\(Self.folder)/\(commit)/sweep.yaml")).runs
    for (task, run) in zip(tasks, runs) {
      let loaded = try SpecLoader.load(path: task.spec(in: plan))
      #expect(loaded.warnings == [] && loaded.spec.seed == task.seed)
      #expect(loaded.spec.group == run.spec.group && loaded.spec.workload == run.spec.workload)
    }
  }

  @Test("Its results are gathered with the values that the release gathered", arguments: commits)
  func gather(commit: String) throws {
    let plan = try copyPlan(of: commit)
    try FileManager.default.removeItem(atPath: "\(plan)/sweep.csv")
    let outcome = try SweepCommand.parse(["--plan", plan, "--gather"]).outcome()
    #expect(outcome.output.contains("missing: 2-4"), "\(outcome)")
    let row = try firstRow(in: plan)
    var released = try firstRow(in: "\(Self.folder)/\(commit)/plan")
    // The run has no bill, which 0.2.0 wrote as a cost of 0.
    if commit == "52b7f913" { #expect(released.updateValue("", forKey: "cost_usd") == "0.000000000") }
    for (column, value) in released { #expect(row[column] == value, "\(column)") }
  }

  @Test("Its remaining tasks are rejected, because this build's results would not match", arguments: commits)
  func otherBuild(commit: String) throws {
    let plan = try copyPlan(of: commit)
    let outcome = try SweepCommand.parse(["--plan", plan, "--task", "2"]).outcome()
    #expect(outcome.code == .unusable && outcome.errors.joined().contains("another build"))
  }
}
