import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite("Clients: skipping ahead in the schedule") struct ClientSkipTests {
  private static let hour = TimeSpan.seconds(3_600)

  /// How many operations begin in each second, with a skip after each but the last.
  private func counts(_ phases: [LoadPhase], stop: TimeSpan? = nil, skips: [TimeSpan]) throws -> [Int] {
    var world = World(try clients(phases, stop: stop))
    for (second, span) in (skips + [.zero]).enumerated() {
      let end = milliseconds(Int64(second + 1) * 1_000)
      world.run(until: end, prompt)
      world.now = end
      world.clients.skip(span, at: end)
    }
    world.clients.stop(at: world.now)
    world.run(until: .distantFuture, prompt)
    #expect(world.records.allSatisfy { $0.isOK && $0.latency == .milliseconds(10) })
    return (0...skips.count).map { second in world.records.count { Int($0.intended.seconds) == second } }
  }

  @Test("Skipped phases generate nothing, and later ones and the stop come that much sooner")
  func phases() throws {
    let phases = [100.0, 1e6, 200, 400].enumerated().map {
      phase(start: Self.hour * Int64($0.offset), .readOnly, .constant(rate: $0.element))
    }
    let found = try counts(
      phases, stop: Self.hour * 4,
      skips: [.seconds(5), Self.hour * 2, Self.hour - .milliseconds(8_500), Self.hour - .milliseconds(750), Self.hour])
    // Half a second each at 200/s and 400/s; then a quarter of a second is left.
    #expect(found[0...1] == [100, 100] && (200...201).contains(found[2]))
    #expect((299...301).contains(found[3]) && (99...101).contains(found[4]) && found[5] == 0)
  }

  @Test("A trace resumes at the rate of the time skipped to, even within and after an idle period")
  func trace() throws {
    let points = [1_000.0, 0, 4_000].enumerated().map {
      RatePoint(time: Self.hour * Int64($0.offset), rate: $0.element)
    }
    let found = try counts([phase(.readOnly, .trace(points: points))], skips: [Self.hour, .seconds(60), Self.hour])
    #expect((880...1_120).contains(found[0]) && found[1...2] == [0, 0] && (3_750...4_250).contains(found[3]))
  }

  @Test("A skip into the middle of a trace of a later phase counts from that phase's start")
  func laterTrace() throws {
    let points = [RatePoint(time: .zero, rate: 1e6), RatePoint(time: Self.hour, rate: 1_000)]
    let phases = [
      phase(.readOnly, .closed(clients: 1, think: .zero)), phase(start: Self.hour, .readOnly, .trace(points: points)),
    ]
    let found = try counts(phases, skips: [Self.hour * 2])
    #expect(found[0] == 100 && (880...1_120).contains(found[1]))
  }
}
