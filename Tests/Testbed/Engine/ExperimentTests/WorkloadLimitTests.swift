import RaftWorkload
import Testing

@testable import RaftExperiment

@Suite("Defaults and limits of workloads")
struct WorkloadLimitTests {
  private func load(_ phase: String) throws(SpecError) -> ExperimentSpec {
    let text = Samples.minimal.replacing("rate: 100/s", with: "{\(phase)}")
    return try SpecLoader.parse(Array(text.utf8), source: "spec.yaml", overrides: [], seed: nil) { _ in .success([]) }
      .spec
  }

  @Test("A theta alone applies to the distribution of the mix")
  func theta() throws {
    #expect(try load("rate: 1/s, keys: {theta: 0.8}").workload[0].load.keys == .zipfian(theta: 0.8))
    #expect(try load("rate: 1/s, mix: ycsb-d, keys: {theta: 0.8}").workload[0].load.keys == .latest(theta: 0.8))
    #expect(throws: SpecError.self) { try load("rate: 1/s, keys: {distribution: uniform, theta: 0.8}") }
  }

  @Test(
    "A rate that no run could finish is rejected",
    arguments: [
      "rate: 1000000000/s", "rate: {us-east-1: 6000000/s, us-west-2: 6000000/s}",
      "trace: [[0s, 1/s], [1s, 1000/s]], scale: 20000",
    ])
  func rateLimit(phase: String) throws {
    let refusal = #expect(throws: SpecError.self) { try load(phase) }
    #expect(refusal?.problems.map { $0.message.hasSuffix("at most 10000000/s at all sites together") } == [true])
    _ = try load("rate: 10000000/s")
  }
}
