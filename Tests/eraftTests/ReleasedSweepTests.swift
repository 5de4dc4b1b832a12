import ArgumentParser
import Foundation
import RaftExperiment
import Testing

@testable import RaftSweeps
@testable import eraft

/// The plan that 0.2.0 made of `Released/sweep.yaml`, with the first of its four tasks complete and the table that 0.2.0 gathered.
@Suite("A sweep plan of 0.2.0")
struct ReleasedSweepTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Released").path

  private let scratch: Scratch
  private let plan: String

  init() throws {
    scratch = try Scratch()
    plan = "\(scratch.path)/plan"
    try FileManager.default.copyItem(atPath: "\(Self.folder)/plan", toPath: plan)
  }

  private func firstRow(in directory: String) throws -> [Substring: Substring] {
    let lines = try String(contentsOfFile: "\(directory)/sweep.csv", encoding: .utf8).split(separator: "\n")
    try #require(lines.count == 2)
    let cells = lines.map { $0.split(separator: ",", omittingEmptySubsequences: false) }
    return Dictionary(uniqueKeysWithValues: zip(cells[0], cells[1]))
  }

  @Test("Its tasks and their specs load")
  func tasks() throws {
    let tasks = try SweepPlan(directory: plan).tasks
    #expect(tasks.map(\.values) == [["20ms", "1"], ["20ms", "2"], ["30ms", "1"], ["30ms", "2"]])
    let runs = try #require(try SpecLoader.loadSweep(path: "\(Self.folder)/sweep.yaml")).runs
    for (task, run) in zip(tasks, runs) {
      let loaded = try SpecLoader.load(path: task.spec(in: plan))
      #expect(loaded.warnings == [] && loaded.spec.seed == task.seed)
      #expect(loaded.spec.group == run.spec.group && loaded.spec.workload == run.spec.workload)
    }
  }

  @Test("Its results are gathered with the values that 0.2.0 gathered")
  func gather() throws {
    try FileManager.default.removeItem(atPath: "\(plan)/sweep.csv")
    let outcome = try SweepCommand.parse(["--plan", plan, "--gather"]).outcome()
    #expect(outcome.output.contains("missing: 2-4"), "\(outcome)")
    let row = try firstRow(in: plan)
    var released = try firstRow(in: "\(Self.folder)/plan")
    // The run has no bill, which 0.2.0 wrote as a cost of 0.
    #expect(released.updateValue("", forKey: "cost_usd") == "0.000000000")
    for (column, value) in released { #expect(row[column] == value, "\(column)") }
  }

  @Test("Its remaining tasks are rejected, because this build's results would not match")
  func otherBuild() throws {
    let outcome = try SweepCommand.parse(["--plan", plan, "--task", "2"]).outcome()
    #expect(outcome.code == .unusable && outcome.errors.joined().contains("another build"))
  }
}
