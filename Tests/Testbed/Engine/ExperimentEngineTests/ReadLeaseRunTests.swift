import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Read leases in whole runs. From us-east-1, the round trips are 72 ms to us-west-2 and 86 ms to eu-central-1.
@Suite final class ReadLeaseRunTests {
  private static let text = """
    name: leases
    duration: 20s
    warmup: 5s
    system: geo-raft
    sites: [us-east-1, us-west-2, eu-central-1]
    group:
      voters: {us-east-1: 2, us-west-2: 1}
      leader: us-east-1
      read_leases: {duration: 1s, drift: 200ppm}
    fleet: {observers: {eu-central-1: 1}}
    spot: {start_up: 0s}
    links: {jitter: none}
    resources: {preset: m5.large, disk_sync: 1ms}
    clients: {read_from: nearest, timeout: 2s}
    workload: [{mix: {read: 9, update: 1}, rate: 900/s, value: 32B, keys: {count: 10000}}]
    """
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func run(_ overrides: String...) throws -> RunOutcome {
    try ExperimentRun(SpecLoader.parse(Self.text, overrides: overrides).spec, directory: "\(scratch.path)/\(UUID())")
      .run()
  }

  /// The latencies after the warm-up, sorted, in ms.
  private func latencies(_ outcome: RunOutcome, _ operation: String, at site: String) throws -> [Double] {
    let lines = try String(contentsOfFile: outcome.directory + "/latency.csv", encoding: .utf8).split(separator: "\n")
      .map { $0.split(separator: ",", omittingEmptySubsequences: false) }
    let column = try ["site", "operation", "intended_s", "latency_ms"].map { try #require(lines[0].firstIndex(of: $0)) }
    let rows = lines.filter { $0[column[0]] == site && $0[column[1]] == operation && Double($0[column[2]]) ?? 0 > 5 }
    try #require(rows.count > 100)
    return rows.compactMap { Double($0[column[3]]) }.sorted()
  }

  private func median(_ outcome: RunOutcome, _ operation: String, at site: String) throws -> Double {
    let sorted = try latencies(outcome, operation, at: site)
    return sorted[sorted.count / 2]
  }

  @Test(arguments: ["sampling=none", "sampling=auto"])
  func readsAreLocalAndWritesWaitForTheMostDistantHolder(sampling: String) throws {
    let outcome = try run(sampling, "duration=60s")
    for site in ["us-east-1", "us-west-2", "eu-central-1"] { #expect(try median(outcome, "read", at: site) < 3) }
    #expect((85...88).contains(try median(outcome, "update", at: "us-east-1")) && outcome.report.verdict == .pass)
  }

  @Test(arguments: ["group.read_leases.sites=[us-west-2]", "workload[0].sites=[us-east-1, us-west-2]"])
  func aReplicaWithoutALeaseSlowsNoWrite(override: String) throws {
    #expect((72...75).contains(try median(run(override), "update", at: "us-east-1")))
  }

  @Test func theShareOfReadsThatWaitFollowsTheRateOfConflicts() throws {
    let reads = try latencies(run("workload[0].keys.count=30", "duration=60s"), "read", at: "us-west-2")
    let share = Double(reads.count { $0 > 1 }) / Double(reads.count)
    #expect(abs(share - (1 - exp(-90.0 / 30 * 0.086))) < 0.02)
  }

  @Test(arguments: [
    ("revoke: observer, notice: 3s", 0.0...90), ("revoke: us-west-2.0, notice: 3s", 0...90),
    ("remove: us-west-2.0", 0...90),
    ("revoke: observer", 500...1_086), ("crash: us-west-2.0", 500...1_086), ("pause: observer, for: 3s", 500...1_086),
  ])
  func onlyAnUnannouncedLossStallsWrites(fault: String, longest: ClosedRange<Double>) throws {
    let outcome = try run("faults=[{at: 8s, \(fault)}]")
    #expect(longest.contains(try #require(latencies(outcome, "update", at: "us-east-1").last)))
    #expect(outcome.report.verdict == .pass)
  }

  @Test(arguments: [(-0.0001, Verdict.pass), (-0.5, .fail)])
  func aClockBeyondTheBoundCausesStaleReads(error: Double, verdict: Verdict) throws {
    let faults =
      "faults=[{at: 6s, clock: us-west-2.0, error: \(error)}, {at: 8s, partition: [[us-west-2], [us-east-1, eu-central-1]]}]"
    #expect(try run(faults, "workload[0].keys.count=100", "duration=12s").report.verdict == verdict)
  }

  @Test(arguments: [0, 2], [260, 350, 400])
  func aHolderThatIsTooDistantLosesItsLease(second: Int, delay: Int) throws {
    let link = "{from: [eu-central-1], to: [us-east-1, us-west-2], both_ways: true, delay: \(delay)ms}"
    let outcome = try run("faults=[{at: \(second)s, link: \(link)}]")
    #expect(try #require(latencies(outcome, "update", at: "us-east-1").last) < 80)
  }

  @Test func aPenaltyIsNotASteadyState() throws {
    let misses = try ["auto", "none"].map {
      let outcome = try run(
        "sampling=\($0)", "resolution=none", "duration=12min", "workload[0].rate=150/s",
        "slo={read: 50ms, write: 400ms}",
        "record={latency: none, history: false}", "faults=[{every: 20s, until: 130s, pause: us-west-2.0, for: 1500ms}]")
      return 1 - (try #require(outcome.summary.withinSLO)).value
    }
    #expect(abs(misses[0] / misses[1] - 1) < 0.25)
  }

  @Test func aQuorumReadAsksTheVoters() throws {
    let medians = try ["leader", "quorum"].map {
      let outcome = try run(
        "group.read_leases=none", "fleet.read_index=\($0)", "workload[0].mix=read-only", "clients.read_from=leader",
        "group.voters={us-east-1: 1, eu-central-1: 2}")
      return try median(outcome, "read", at: "eu-central-1")
    }
    #expect(medians[0] > 170 && medians[1] < 3)
  }

  @Test(arguments: [
    "group.read_leases.duration=2s", "group.read_leases.duration=100ms", "group.check_quorum=false",
    "group.read_confirmation={lease: 5ppm}", "group.read_leases.sites=[ap-south-1]",
  ])
  func settingsThatCannotWorkAreRejected(override: String) {
    let error = #expect(throws: (any Error).self) { try SpecLoader.parse(Self.text, overrides: [override]) }
    #expect(error.map { "\($0)".contains("group.read_leases") } == true)
  }

  @Test(arguments: [(950, 950), (3_000, 1_000)] as [(Int64, Int64)])
  func theDefaultDurationFitsTheElectionTimeout(timeout: Int64, duration: Int64) throws {
    let overrides = ["group.read_leases={drift: 1ppm}", "group.election_timeout=[\(timeout)ms, 4s]"]
    let spec = try SpecLoader.parse(Self.text, overrides: overrides).spec
    #expect(spec.group.raft.readLeases?.duration == .milliseconds(duration))
  }
}
