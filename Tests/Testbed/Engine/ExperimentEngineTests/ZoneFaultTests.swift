import Raft
import RaftBase
import RaftExperiment
import RaftRecomputation
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Faults whose target is a zone or a site.
@Suite struct ZoneFaultTests {
  private static let text = """
    name: zones
    duration: 14s
    warmup: 1s
    system: geo-raft
    sites: [us-east-1, us-west-2]
    zones: {us-east-1: 2, us-west-2: 1}
    group: {voters: {us-east-1: 2, us-west-2: 1}}
    fleet: {market: on-demand, secretaries: {us-east-1: 1}, observers: {us-east-1: 2, us-west-2: 1}}
    spot: {start_up: 0s, boot: 0s}
    workload: [{mix: ycsb-b, rate: 200/s}]
    """

  @Test(arguments: [
    ("us-east-1a", ["0", "s0", "o0"]), ("us-east-1b", ["1", "o1"]), ("us-west-2a", ["0", "o0"]),
    ("us-east-1", ["0", "1", "s0", "o0", "o1"]),
  ])
  func aCrashIncludesSecretariesAndObservers(target: String, suffixes: [String]) throws {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      Self.text, overrides: ["faults=[{at: 3s, crash: \(target), restart_after: 4s}]", "record.checks=every-step"]
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    let traffic = try rows(TrafficRow.self, outcome)
    func senders(at second: Int64) -> Set<String> {
      Set(traffic.filter { $0.start == .zero + .seconds(second) && $0.counters.bytesOut > 0 }.map(\.node))
    }
    let hit = Set(suffixes.map { "\(target.prefix(9)).\($0)" })
    #expect(Set(try rows(FaultRow.self, outcome).compactMap(\.resolved)) == hit)
    #expect(senders(at: 5).isDisjoint(with: hit) && senders(at: 13).count == 7)
    let check = DerivedFilesCheck(directory: outcome.directory, manifest: try Manifest(directory: outcome.directory))
    for item in check.run().items { #expect(item.finding == .follows, "\(item.file)") }
  }

  /// Asking each of the five lost voters in turn would take five timeouts, and longer once the first are tried again.
  @Test(arguments: [0, 1]) func theClientsOfALostSiteFindTheNewLeaderAfterAFewTimeouts(observers: Int) throws {
    let scratch = try Scratch()
    let overrides = [
      "sites=[us-east-1, us-west-2, eu-central-1]", "faults=[{at: 3s, crash: us-east-1}]", "duration=20s",
      "group={voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, leader: us-east-1}", "clients.deadline=2s",
      "fleet={market: on-demand, observers: {us-east-1: \(observers), us-west-2: 1}}", "workload[0].rate=50/s",
    ]
    let outcome = try ExperimentRun(
      SpecLoader.parse(Self.text, overrides: overrides).spec, directory: scratch.path + "/run"
    ).run()
    let lost = try rows(LatencyRow.self, outcome).filter { $0.site == "us-east-1" && $0.outcome != .ok }
    #expect(try #require(lost.map(\.intended).max()) < .zero + .seconds(7))
  }

  @Test(arguments: ["us-east-1c", "us-west-2b"]) func anUnknownZoneIsRejected(zone: String) {
    #expect(throws: SpecError.self) {
      try SpecLoader.parse(Self.text, overrides: ["faults=[{at: 3s, crash: \(zone)}]"])
    }
  }
}
