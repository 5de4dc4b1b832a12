import ArgumentParser
import Foundation
import RaftKeyValue
import RaftReplica
import RaftTraces
import Testing

@testable import eraft

@Suite("eraft check")
struct CheckTests {
  private func check(_ path: String) throws -> CommandOutcome { try CheckCommand.parse([path]).outcome() }

  @Test("A linearizable history passes")
  func good() throws {
    let scratch = try Scratch()
    let outcome = try check(scratch.run(Sample.good))
    #expect(outcome.code == .success)
    #expect(outcome.errors.isEmpty)
    let text = outcome.output.joined(separator: "\n")
    #expect(text.contains("files: 1 matching the manifest"))
    #expect(text.contains("linearizability  pass: 4 operations checked"))
    #expect(text.hasSuffix("verdict: pass"))
  }

  @Test("A stale read fails and is shown")
  func stale() throws {
    let scratch = try Scratch()
    let outcome = try check(scratch.run(Sample.stale))
    #expect(outcome.code == .violation)
    let text = outcome.output.joined(separator: "\n")
    #expect(text.contains("client 2 #21: saw nothing"))
    #expect(text.hasSuffix("verdict: FAIL"))
  }

  @Test("A bounded read may be stale by the spec's age, 1 s", arguments: [(900, true), (1_100, false)])
  func bounded(milliseconds: Int64, passes: Bool) throws {
    let scratch = try Scratch()
    var read = Sample.entry(2, .get(Sample.key), milliseconds * 1_000_000...2_000_000_000, .value(nil))
    read.consistency = .bounded
    let spec =
      "{name: tiny, duration: 5s, sites: [us-east-1], group: {voters: {us-east-1: 1}}, workload: [{rate: 1/s}]}"
    #expect(try check(scratch.run([Sample.stale[0], read], spec: spec)).code == (passes ? .success : .violation))
  }

  @Test func boundedReadsWithoutASpecAreReportedAsUnchecked() throws {
    let scratch = try Scratch()
    var read = Sample.entry(2, .get(Sample.key), 1_000_000_000...2_000_000_000, .value(nil))
    read.consistency = .bounded
    #expect(try check(scratch.run([Sample.stale[0], read], spec: "{")).output.contains { $0.hasPrefix("not checked") })
  }

  @Test(
    "A run that failed other checks, or whose links were wrong, does not pass by its history",
    arguments: ["fail", "invalid"])
  func failedRun(_ verdict: String) throws {
    let scratch = try Scratch()
    let outcome = try check(scratch.run(Sample.good, verdict: verdict))
    #expect(outcome.code == .violation)
    #expect(outcome.output.contains("verdict of the run itself: \(verdict)"))
  }

  @Test("A truncated history gives no verdict", arguments: [1, 90])
  func truncated(_ bytes: Int) throws {
    let scratch = try Scratch()
    let run = try scratch.run(Sample.stale)
    let path = "\(run)/history.jsonl"
    try #require(FileManager.default.contents(atPath: path)).dropLast(bytes).write(to: URL(fileURLWithPath: path))
    let outcome = try check(run)
    #expect(outcome.code == .unusable)
    let errors = outcome.errors.joined(separator: "\n")
    #expect(errors.contains("the manifest says"))
    #expect(errors.contains("history.jsonl is truncated"))
    #expect(outcome.output.last == "verdict: unknown")
  }

  @Test("A changed byte is detected")
  func damaged() throws {
    let scratch = try Scratch()
    let run = try scratch.run(Sample.good)
    let path = "\(run)/history.jsonl"
    let text = try String(contentsOfFile: path, encoding: .utf8)
    try text.replacing("\"here\"", with: "\"hare\"").write(toFile: path, atomically: false, encoding: .utf8)
    let outcome = try check(run)
    #expect(outcome.code == .unusable)
    #expect(outcome.errors.contains { $0.contains("CRC-32") })
  }

  @Test("A malformed line is named")
  func malformed() throws {
    let scratch = try Scratch()
    let run = try scratch.run(Sample.good)
    try Data("{}\n".utf8).write(to: URL(fileURLWithPath: "\(run)/history.jsonl"))
    let outcome = try check(run)
    #expect(outcome.code == .unusable)
    #expect(outcome.errors.contains { $0.contains("history.jsonl:1: ") })
  }

  @Test("A missing history is reported")
  func missing() throws {
    let scratch = try Scratch()
    let run = try scratch.run(Sample.good)
    try FileManager.default.removeItem(atPath: "\(run)/history.jsonl")
    let outcome = try check(run)
    #expect(outcome.code == .unusable)
    #expect(outcome.errors.contains { $0.contains("history.jsonl") && $0.contains("cannot") })
  }

  @Test("A killed run is not mistaken for a complete one")
  func killed() throws {
    let scratch = try Scratch()
    let outcome = try check(scratch.run(nil, verdict: nil, complete: false))
    #expect(outcome.code == .unusable)
    #expect(outcome.errors.contains { $0.contains("the run was interrupted") })
  }

  @Test("A path that is not a run directory is rejected in one line")
  func noRun() throws {
    let scratch = try Scratch()
    for path in [scratch.path, "\(scratch.path)/nothing"] {
      let outcome = try check(path)
      #expect(outcome.code == .unusable)
      #expect(outcome.output.isEmpty)
      #expect(outcome.errors.count == 1)
      #expect(outcome.errors.first?.contains("manifest.json") == true)
    }
  }
}
