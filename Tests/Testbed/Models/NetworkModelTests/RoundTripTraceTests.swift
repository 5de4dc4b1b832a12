import Raft
import RaftBase
import Testing

@testable import RaftNetworkModel

struct RoundTripTraceTests {
  @Test func aTraceRepeatsAndItsPartsAgreeWithIt() throws {
    let samples: [(Int64, Int64)] = [(5, 70), (6, 90), (7, 80)]
    let trace = try #require(RoundTripTrace(samples.map { .init(at: .seconds($0), roundTrip: .milliseconds($1)) }))
    func delay(_ trace: RoundTripTrace, _ milliseconds: Int64) -> Double {
      trace.delay(at: .milliseconds(milliseconds), mean: trace.meanDelay).delay.milliseconds
    }
    #expect([0, 999, 1_000, 2_999, 3_000, 4_500].map { delay(trace, $0) } == [35, 35, 45, 40, 35, 45])
    let part = trace.part(from: .milliseconds(2_500), length: .seconds(1))
    #expect([0, 499, 500, 999].allSatisfy { delay(part, $0) == delay(trace, 2_500 + $0) })
    let long = trace.part(from: .milliseconds(1_750), length: .seconds(20))
    #expect(stride(from: 0, to: 20_000, by: 125).allSatisfy { delay(long, $0) == delay(trace, 1_750 + $0) })
  }
}
