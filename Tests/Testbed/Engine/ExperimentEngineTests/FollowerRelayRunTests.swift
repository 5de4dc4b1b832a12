import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// The leader is alone at its site, 72 ms from four followers, so every commit depends on their relay.
@Suite final class FollowerRelayRunTests {
  private static let text = """
    name: relays
    duration: 20s
    system: geo-raft
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 1, us-west-2: 4}, leader: us-east-1, relay: {followers: true}}
    spot: {start_up: 0s, boot: 0s}
    links: {jitter: none}
    resources: {preset: m5.large, disk_sync: 1ms}
    workload: [{sites: [us-east-1], mix: write-only, rate: 100/s, arrival: constant, value: 8KiB, keys: {count: 100}}]
    record: {windows: 1s, checks: every-step}
    """
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  /// How often each value crosses the WAN in the last 5 s, and the longest write after the first 5 s in ms.
  private func run(_ overrides: String...) throws -> (copies: Double, longest: Double) {
    let directory = "\(scratch.path)/\(UUID())"
    let outcome = try ExperimentRun(SpecLoader.parse(Self.text, overrides: overrides).spec, directory: directory).run()
    #expect(outcome.report.verdict == .pass)
    let sent = try CSVReader<TrafficRow>.readAll(path: directory + "/traffic.csv").rows
      .filter { $0.site == "us-east-1" && $0.start.seconds >= 15 }.reduce(0.0) { $0 + Double($1.counters.wanBytesOut) }
    let writes = try CSVReader<LatencyRow>.readAll(path: directory + "/latency.csv").rows.filter {
      $0.intended.seconds > 5
    }
    return (sent / (500 * 8_192), try #require(writes.map(\.latency.milliseconds).max()))
  }

  @Test(arguments: [("system=raft", 1.0), ("fleet.secretaries={us-west-2: 1}", 1), ("group.relay.followers=false", 4)])
  func anEntryCrossesTheWANOnce(override: String, copies: Double) throws {
    let result = try run(override)
    #expect(abs(result.copies / copies - 1) < 0.1 && result.longest < 80)
  }

  @Test(arguments: ["crash: NODE", "pause: NODE, for: 2s", "revoke: NODE, notice: 3s", "remove: NODE"])
  func anotherFollowerTakesOver(fault: String) throws {
    let results = try (0..<4).map { try run("faults=[{at: 6s, \(fault.replacing("NODE", with: "us-west-2.\($0)"))}]") }
    #expect(results.allSatisfy { $0.copies < 1.1 && $0.longest < 1_000 }, "\(results)")
    // Only the unannounced loss of the relay itself lasts for the relay timeout.
    #expect(results.count { $0.longest > 400 } == (fault.hasPrefix("re") ? 0 : 1), "\(results)")
  }

  @Test(arguments: 0..<4) func aRelayThatCannotSendToItsSiteIsReplaced(member: Int) throws {
    let others = (0..<4).filter { $0 != member }.map { "us-west-2.\($0)" }.joined(separator: ", ")
    #expect(try run("faults=[{at: 3s, partition: {from: [us-west-2.\(member)], to: [\(others)]}}]").copies < 1.1)
  }

  @Test func jitterNearTheHeartbeatIntervalCostsNoCopies() throws {
    let result = try run(
      "group.learners={us-west-2: 12}", "group.heartbeat=20ms", "links.jitter={model: normal, deviation: 20ms}",
      "record.checks=end")
    #expect(result.copies < 1.4)
  }

  @Test(arguments: ["group.relay.acknowledgements=carried", "group.relay.timeout=200ms", "group.relay.timeout=500ms"])
  func settingsThatCannotWorkAreRejected(override: String) {
    let error = #expect(throws: (any Error).self) { try SpecLoader.parse(Self.text, overrides: [override]) }
    #expect(error.map { "\($0)".contains("group.relay.followers") } == true)
  }
}
