import Foundation
import Testing

@Suite("A trace that cannot be written") struct FailedTraceTests {
  /// Both files are written off the run's thread.
  @Test(arguments: [("latency.csv", "history: false"), ("history.jsonl", "latency: none")])
  func failsTheRunByName(file: String, record: String) async throws {
    let run = try RealProgram(
      "duration: 120s\nrecord: {\(record), windows: 120s}", world: "simulated", limits: "trap '' XFSZ; ulimit -f 100; ")
    #expect(try await run.finish() == 1, "\(run.text)")
    #expect(run.text.contains("cannot write \(run.directory)/\(file): file too large"), "\(run.text)")
  }
}
