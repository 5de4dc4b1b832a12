import Raft
import RaftKeyValue
import RaftWorkload
import Testing

@testable import RaftExperiment

/// How a phase's rate is divided among the clients of its sites.
struct WorkloadPhaseTests {
  private func phase(_ sites: [String], _ arrival: Arrival) -> WorkloadPhase {
    WorkloadPhase(
      sites: sites,
      load: LoadPhase(
        start: .zero, mix: .readOnly, arrival: arrival, keys: .uniform, keyCount: 1, value: .constant(1),
        consistency: .local))
  }

  @Test func theSharesOfAllBusySitesSumToThePhasesRate() {
    // Clients divide the rate by the number of sites with clients: three here, of which two take part.
    let two = phase(["a", "b"], .poisson(rate: 300))
    for site in ["a", "b"] { #expect(two.load(at: site, outOf: 3).arrival == .poisson(rate: 450)) }
    #expect(two.load(at: "c", outOf: 3).arrival == .constant(rate: 0))
    #expect(phase(["a", "b", "c"], .poisson(rate: 300)).load(at: "a", outOf: 3).arrival == .poisson(rate: 300))
    let closed = Arrival.closed(clients: 4, think: .zero)
    #expect(phase(["a"], closed).load(at: "a", outOf: 3).arrival == closed)
  }

  private func phases(_ workload: String) throws -> [WorkloadPhase] {
    try SpecLoader.parse(
      """
      name: phases
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1}}
      workload:
      \(workload)
      """
    ).spec.workload
  }

  @Test func eachSiteMayHaveARateOfItsOwn() throws {
    let text = """
        - {rate: {us-east-1: 100/s, eu-central-1: 50/s}}
        - {from: 10s, mix: ycsb-c}
        - {from: 20s, arrival: constant, rate: {eu-central-1: 70/s}}
        - {from: 30s, trace: {us-west-2: [[0s, 10/s], [5s, 20/s]], us-east-1: [[0s, 1/s]]}}
        - {from: 40s, sites: all, rate: 90/s}
      """
    let found = try phases(text)
    #expect(found.map(\.sites.count) == [2, 2, 1, 2, 3])
    for phase in found[0...1] {
      // Three sites have clients, so each generates a third of the rate that it is given.
      #expect(phase.load(at: "us-east-1", outOf: 3).arrival == .poisson(rate: 300))
      #expect(phase.load(at: "eu-central-1", outOf: 3).arrival == .poisson(rate: 150))
      #expect(phase.load(at: "us-west-2", outOf: 3).arrival == .constant(rate: 0))
      #expect(phase.arrival(at: "eu-central-1") == .poisson(rate: 50))
    }
    #expect(found[2].arrival(at: "eu-central-1") == .constant(rate: 70))
    #expect(
      found[3].arrival(at: "us-west-2")
        == .trace(points: [RatePoint(time: .zero, rate: 10), RatePoint(time: .seconds(5), rate: 20)]))
    #expect(found[4].arrival(at: "us-west-2") == .constant(rate: 30))
  }

  @Test func scaleMultipliesATraceOnce() throws {
    let text = """
        - {trace: [[0s, 10/s]], scale: 2.5}
        - {from: 10s, mix: ycsb-c}
        - {from: 20s, rate: 7/s}
      """
    let scaled = Arrival.trace(points: [RatePoint(time: .zero, rate: 25)])
    #expect(try phases(text).map(\.load.arrival) == [scaled, scaled, .poisson(rate: 7)])
  }

  @Test(arguments: ["{trace: [[0s, 10/s]], scale: 0.3}", "{clients: 2, think_jitter: 5ms}"])
  func modifiersSurviveTheCanonicalSpec(phase: String) throws {
    let spec = try SpecLoader.parse(Samples.minimal, overrides: ["workload=[\(phase)]"]).spec
    #expect(try SpecLoader.parse(spec.canonicalYAML).spec == spec)
    #expect(spec.workload[0].load.thinkJitter == (phase.contains("jitter") ? .milliseconds(5) : .zero))
  }

  @Test(arguments: [
    ("{rate: 5/s, scale: 2}", "scale: found 2 without a trace"),
    ("{rate: 5/s, think_jitter: 1ms}", "think_jitter: found 1ms in an open loop"),
    ("{trace: [[0s, 10000/s]], scale: 1000000}", "expected a factor that keeps"),
  ])
  func modifiersThatDoNotFitAreRejected(phase: String, problem: String) {
    let found = Samples.problems(Samples.minimal, set: ["workload=[\(phase)]"])
    #expect(found.count == 1 && found[0].contains(problem), "\(found)")
  }

  @Test func perSiteRatesRoundTrip() throws {
    let spec = try SpecLoader.parse(
      Samples.minimal, overrides: ["workload[0].rate={us-west-2: 7/s, us-east-1: 3/s}"]
    ).spec
    #expect(try SpecLoader.parse(spec.canonicalYAML).spec == spec)
    #expect(spec.effectiveDescription.contains("7/s with exponential gaps from us-west-2; 3/s"))
  }

  @Test func sitesWithoutARateOfTheirOwnAreNamed() {
    let problem = Samples.problems(
      Samples.minimal, set: ["workload[0].rate={us-east-1: 5/s}", "workload[0].sites=[us-east-1, us-west-2]"])
    #expect(problem.count == 1)
    #expect(
      problem.first?.hasSuffix(
        "workload[0].sites: found us-east-1, us-west-2 and rates of us-east-1, expected a rate for each of the sites and "
          + "no other") == true, "\(problem)")
  }
}
