import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite struct SteadyStateDetectorTests {
  /// When the state is first steady, if 1,000 operations end in each second at a saturated node; infinite if not within 300 s.
  private func firstSteady(
    failingAfter deadline: TimeSpan? = nil, pressure: (_ seconds: Double) -> ClientPressure
  ) -> Double {
    var detector = SteadyStateDetector()
    detector.disturb(at: .zero, hold: .seconds(1), backlog: 0)
    for step in Int64(1)...3_000 {
      let now = Instant.zero + .milliseconds(100 * step)
      for number in 1...100 {
        let fails = number.isMultiple(of: 4) && deadline != nil
        let start = now - (fails ? deadline ?? .zero : .milliseconds(50))
        detector.record(
          OperationRecord(
            client: ClientID(1), sequence: SequenceNumber(UInt64(number)), site: SiteID(0), kind: .read, key: Key("k"),
            consistency: .linearizable, intended: start, started: start, ended: now, server: nil, role: nil,
            attempts: fails ? 0 : 1, outcome: fails ? .failed : .ok))
      }
      detector.sample(pressure(now.seconds))
      if now >= detector.batchEnd { detector.closeBatch(at: now, backlog: 0, patience: .zero, utilisations: [1]) }
      if detector.steadyState != nil { return now.seconds }
    }
    return .infinity
  }

  /// The failures of the first ten seconds are those of the earlier state.
  @Test func failuresCountOnceTheyArrivedAfterTheDisturbance() {
    let steady = firstSteady(failingAfter: .seconds(10)) { _ in ClientPressure(backlog: 2_500, isHolding: true) }
    #expect((14...17).contains(steady))
  }

  @Test func aGrowingQueueIsNotSteady() {
    #expect(firstSteady { ClientPressure(backlog: Int(100 * $0)) } == .infinity)
  }

  @Test func aBacklogThatOverloadControlHoldsIsSteady() {
    #expect(firstSteady { ClientPressure(backlog: Int($0 * 10).isMultiple(of: 2) ? 100 : 900, isHolding: true) } < 2)
  }

  @Test func anOverflowThatGrowsIsNotSteady() {
    let steady = firstSteady(failingAfter: .seconds(10)) { seconds in
      let capacity = (0..<min(30, Int(seconds))).reduce(4) { capacity, _ in capacity + capacity / 5 + 1 }
      return ClientPressure(backlog: 2_500, isHolding: true, spareCapacity: capacity)
    }
    #expect((30...80).contains(steady))
  }
}
