import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces
import TestSupport
import Testing

@testable import eraft

/// About 1 % of these lease reads wait for a write, so a few samples decide whether their p99 is 0.5 or 50 ms.
@Suite struct TailUncertaintyTests {
  private func summary(_ overrides: [String]) throws -> Summary {
    let text = """
      name: tail
      duration: 1min
      warmup: 10s
      sites: [us-east-1, eu-central-1, ap-northeast-1]
      group: {voters: {us-east-1: 1, eu-central-1: 1, ap-northeast-1: 1}, leader: us-east-1, read_leases: {drift: 200ppm}}
      clients: {read_from: nearest}
      workload: [{rate: 2000/s, mix: {read: 97, update: 3}, keys: {count: 10000}}]
      slo: {read: 400ms, write: 400ms}
      resolution: auto
      record: {latency: none, history: false}
      """
    let scratch = try Scratch()
    _ = try ExperimentRun(SpecLoader.parse(text, overrides: overrides).spec, directory: scratch.path + "/run").run()
    return try #require(Manifest(directory: scratch.path + "/run").summary)
  }

  /// In milliseconds.
  private func readP99(_ summary: Summary) throws -> Double {
    let reads = summary.lines.last { $0.operation == "read" }
    return try #require(reads?.latencies).p99.seconds * 1e3
  }

  private func hasTailRemark(_ summary: Summary) -> Bool {
    RunRemarks.on(summary).contains { $0.is(.sparseTail) && $0["operation"] == .text("read") }
  }

  @Test(arguments: [
    ("seed=1", true), ("resolution=none", false), ("duration=10min", false), ("workload[0].mix={read: 1}", false),
  ])
  func aWeightedRunRemarksOnASteepTailWithFewSamples(override: String, hasRemark: Bool) throws {
    #expect(try hasTailRemark(summary([override])) == hasRemark)
  }

  @Test func aWeightedRunThatMissesTheTailHasARemark() throws {
    let short = ["duration=13s", "workload[0].rate=6000/s", "workload[0].keys={count: 1200, distribution: uniform}"]
    let expected = try readP99(summary(short + ["resolution=none"]))
    let runs = try (1...30).map { try summary(short + ["seed=\($0)"]) }
    let misses = try runs.filter { try readP99($0) < expected / 10 }
    #expect(!misses.isEmpty)
    #expect(misses.allSatisfy(hasTailRemark))
  }

  @Test func theRemarkNamesSitesWithFewSamples() throws {
    let rates = "workload[0].rate={us-east-1: 6000/s, eu-central-1: 200/s, ap-northeast-1: 200/s}"
    let remarks = try RunRemarks.on(
      summary([rates, "workload[0].mix={read: 1}", "workload[0].value=16KiB", "duration=40s"]))
    let remark = try #require(remarks.first { $0.is(.sparseSiteTail) && $0["operation"] == .text("read") }).text
    #expect(remark.contains("eu-central-1") && remark.contains("ap-northeast-1") && !remark.contains("us-east-1"))
  }

  @Test func aSampledRunPrintsAReadIntervalThatContainsTheUnweightedValue() throws {
    let expected = try readP99(summary(["resolution=none"]))
    let printed = try Render.summary(summary(["duration=20min", "sampling=auto"]))
    let match = try #require(printed.firstMatch(of: /95 % within  read p99 (\S+) to (\S+) ms/))
    let (low, high) = (try #require(Double(match.1)), try #require(Double(match.2)))
    #expect(low < expected && expected < high && high < 160)
  }
}
