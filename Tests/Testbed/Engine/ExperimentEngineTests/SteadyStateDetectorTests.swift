import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite struct SteadyStateDetectorTests {
  /// When the state is first steady, if every operation fails after `attempts`.
  private func firstSteady(attempts: Int, isSaturated: Bool) -> Double {
    var detector = SteadyStateDetector()
    detector.disturb(at: .zero, hold: .seconds(1), backlog: 0)
    var now = Instant.zero
    while detector.steadyState == nil, now.seconds < 100 {
      now = detector.batchEnd
      let start = now - .milliseconds(50)
      for number in 1...100 {
        detector.record(
          OperationRecord(
            client: ClientID(1), sequence: SequenceNumber(UInt64(number)), site: SiteID(0), kind: .read, key: Key("k"),
            consistency: .linearizable, intended: start, started: start, ended: now, server: nil, role: nil,
            attempts: attempts, outcome: .failed))
      }
      detector.closeBatch(at: now, backlog: 0, patience: .zero, utilisations: [isSaturated ? 1 : 0.1])
    }
    return now.seconds
  }

  @Test func sheddingWithIdleServersMayBeARecovery() {
    #expect((10..<20).contains(firstSteady(attempts: 0, isSaturated: false)))
    #expect(firstSteady(attempts: 0, isSaturated: true) < 2)
    #expect(firstSteady(attempts: 1, isSaturated: false) < 2)
  }
}
