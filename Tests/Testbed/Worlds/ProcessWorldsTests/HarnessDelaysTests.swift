import Raft
import RaftTraces
import Testing

@testable import RaftProcessWorlds

struct HarnessDelaysTests {
  @Test func aHarnessThatKeepsUpHasNoRemark() {
    var delays = HarnessDelays()
    delays.recordLateness(.milliseconds(300))
    #expect(delays.remarks == [])
  }

  @Test func stallsAddUpAndTheWorstLatenessCounts() throws {
    var delays = HarnessDelays()
    for span in [30, 12] as [Int64] { delays.recordStall(of: "here.0", for: .milliseconds(span)) }
    for span in [2_500, 100] as [Int64] { delays.recordLateness(.milliseconds(span)) }
    try #require(delays.remarks.count == 2)
    #expect(delays.remarks[0].text.contains("here.0 was blocked for 42 ms"))
    #expect(delays.remarks[1].text.contains("up to 2500 ms late"))
  }
}
