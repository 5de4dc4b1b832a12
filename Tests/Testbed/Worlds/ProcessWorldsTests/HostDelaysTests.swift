import Raft
import RaftNodeHarness
import RaftTraces
import Testing

@testable import RaftProcessWorlds

@Suite struct HostDelaysTests {
  /// The run lasts from second 10 to second 110, and a pause ends at second 30.
  private func remarks(_ lines: [(cause: String, ms: Int, endSecond: Int)]) throws -> [String] {
    var delays = HostDelays()
    delays.begin(at: .zero + .seconds(10))
    for (cause, ms, end) in lines {
      if end >= 30 { delays.recordResumption(of: "a.0", at: .zero + .seconds(30)) }
      delays.record(
        try #require(HostDelay(line: "delay \(cause) \(ms)000000 \(end)000000000", clockAhead: .zero)), of: "a.0")
    }
    return delays.remarks(over: .seconds(100)).map(\.text)
  }

  @Test func stallsBeforeTheRunOrInAPauseAndRareOnesAreNoRemark() throws {
    #expect(
      try remarks([("stall", 5_000, 10), ("stall", 5_000, 30), ("stall", 100, 40), ("contention", 900, 50)]).isEmpty)
  }

  @Test func manyShortStallsOfOneProcessDoNotHideALongOneOfAnother() {
    var delays = HostDelays()
    delays.begin(at: .zero)
    for (process, ms) in [("a.0", 400), ("a.0", 400), ("b.0", 600)] {
      delays.record(HostDelay(.stall, .milliseconds(Int64(ms)), end: .zero + .seconds(9)), of: process)
    }
    #expect(delays.remarks(over: .seconds(100)).first?["process"] == .text("b.0"))
  }

  @Test func anyRetryThatIsHeldBackIsARemarkAboutTheLimit() throws {
    #expect(try remarks([("retries", 100, 40)]).first?.hasPrefix("the limit on retries") == true)
  }

  @Test func frequentOrLongDelaysAre() throws {
    #expect(try remarks((40..<60).map { ("stall", 100, $0) }).first?.contains("a.0 stalled for 2.0 %") == true)
    #expect(try remarks([("stall", 600, 40)]).first?.contains("at most 600 ms") == true)
    #expect(try remarks((40..<100).map { ("contention", 500, $0) }).first?.contains("CPU core for 30.0 %") == true)
  }
}
