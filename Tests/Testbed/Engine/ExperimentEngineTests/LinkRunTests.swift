import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// One voter at site `a` and clients at site `b`, with a 100 ms round trip between them.
@Suite struct LinkRunTests {
  private func operations(_ lines: String, _ overrides: [String] = []) throws -> [LatencyRow] {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: links
      duration: 20s
      sites: [a, b]
      links: {matrix: {a: {b: 100ms}}}
      group: {voters: {a: 1}}
      record: {history: false}
      \(lines)
      """, overrides: overrides
    ).spec
    return try rows(LatencyRow.self, try ExperimentRun(spec, directory: scratch.path + "/run").run())
  }

  /// The start time of the last operation that took more than a second.
  private func lastSlowStart(_ operations: [LatencyRow]) -> Double {
    operations.filter { $0.latency > .seconds(1) }.map(\.intended.seconds).max() ?? 0
  }

  /// Mathis et al. 1997: 1448 bytes / 100 ms · sqrt(1.5 / 0.01) = 1.42 Mbit/s.
  @Test func aSaturatedRenoConnectionWithLossFollowsTheMathisFormula() throws {
    let done = try operations(
      """
      clients: {timeout: 30s, deadline: 30s}
      workload: [{sites: [b], mix: write-only, clients: 8, value: 16KiB, keys: {count: 5}}]
      """, ["duration=120s", "links.congestion=reno", "links.overrides=[{from: [b], to: [a], loss: 1%}]"])
    let megabits = Double(done.count * 16_384 * 8) / 120e6
    #expect(megabits > 1.42 * 0.8 && megabits < 1.42 * 1.2, "\(megabits) Mbit/s")
  }

  /// With exponential back-off the next retransmission comes within about the length of the fault.
  @Test(arguments: ["cubic", "reno", "none"])
  func aBurstOfLossEndsWithTheNextRetransmission(congestion: String) throws {
    let done = try operations(
      """
      workload: [{rate: 20/s, sites: [b]}]
      faults: [{at: 5s, link: {loss: 80%}, for: 2s}]
      """, ["links.congestion=\(congestion)"])
    #expect(done.count > 300 && lastSlowStart(done) < 12)
  }

  @Test(arguments: ["cubic", "reno", "none"])
  func queuedDataSpeedsUpWhenAThrottleIsLifted(congestion: String) throws {
    let done = try operations(
      """
      workload: [{mix: write-only, rate: 20/s, value: 4kB, sites: [b]}]
      faults: [{at: 5s, link: {from: [b], to: [a], bandwidth: 50kbps}, for: 2s}]
      """, ["links.congestion=\(congestion)"])
    #expect(done.count > 300 && (5..<8).contains(lastSlowStart(done)))
  }

  @Test func aLinkFaultOutlastsAShorterOneAndEndsOnHeal() throws {
    let done = try operations(
      """
      workload: [{rate: 5/s, sites: [b]}]
      faults:
        - {at: 5s, link: {from: [a], to: [b], delay: 350ms}}
        - {at: 8s, link: {from: [a], to: [b], loss: 0.1%}, for: 1s}
        - {at: 15s, heal: all}
      """)
    let during = done.filter { (10..<14).contains($0.intended.seconds) }.map(\.latency.milliseconds)
    let after = done.filter { $0.intended.seconds > 16 }.map(\.latency.milliseconds)
    #expect(!during.isEmpty && during.allSatisfy { $0 >= 400 })
    #expect(!after.isEmpty && after.allSatisfy { $0 < 110 })
  }
}
