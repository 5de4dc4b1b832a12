import Raft
import Testing

@testable import RaftTraces

@Suite struct CatchUpTests {
  /// Feeds a recorder with one-second windows: each voter's applied index at the end of each, nil while it is down. The
  /// first voter leads, and its commit index equals its applied index.
  private func stragglers(_ windows: [[UInt64?]], learner: Int? = nil) throws -> [Summary.Straggler] {
    var recorder = Recorder(names: threeSites(), settings: try RecorderSettings())
    for node in windows[0].indices {
      recorder.membershipChanged(
        at: .zero, .initial, node: NodeID(UInt32(node)), role: node == learner ? .learner : .follower,
        decidedBy: "spec", counts: .init(voters: 3))
    }
    for (number, window) in windows.enumerated() {
      for (node, applied) in window.enumerated() {
        guard let applied else { continue }
        recorder.traffic(
          from: at(Double(number) * 1_000), to: at(Double(number + 1) * 1_000), node: NodeID(UInt32(node)),
          role: .follower, counters: TrafficCounters(),
          log: LogGauges(last: LogIndex(applied), commit: LogIndex(applied), applied: LogIndex(applied)))
      }
    }
    return recorder.finish(at: at(Double(windows.count) * 1_000)).stragglers
  }

  private func windows(_ applied: (UInt64) -> [UInt64?]) -> [[UInt64?]] { (1...10).map(applied) }

  @Test func followersThatLearnOfCommitsLateHaveCaughtUp() throws {
    #expect(try stragglers(windows { [$0 * 100, $0 * 100 - 90, $0 * 100 - 99] }) == [])
  }

  @Test func aVoterThatGetsNothingIsNamed() throws {
    let found = try stragglers(windows { [$0 * 100, $0 * 100, 7] })
    #expect(found == [.init(node: "us-west-2.0", applied: LogIndex(7), committed: LogIndex(1_000))])
    #expect(try stragglers(windows { [$0 * 100, $0 * 100, 7] }, learner: 2) == [])
  }

  @Test func aReturningMemberMustCatchUpAgain() throws {
    func run(after: (UInt64) -> UInt64) throws -> [Summary.Straggler] {
      try stragglers(
        (1...20).map { (window: UInt64) -> [UInt64?] in
          [window * 100, window <= 5 ? window * 100 : window < 10 ? nil : after(window)]
        })
    }
    #expect(try run { $0 * 100 } == [])
    #expect(try run { $0 * 50 }.map(\.node) == ["us-east-1.1"])
    // A member that has caught up once is not reported for falling behind later.
    #expect(try run { _ in 1_201 } == [])
  }

  @Test func membersThatAreRemovedOrDownAtTheEndAreNotReported() throws {
    #expect(try stragglers((1...10).map { [$0 * 100, $0 < 9 ? 7 : nil] }) == [])
    var watch = CatchUpTracker(timeout: .seconds(1))
    watch.add(NodeID(0), group: 0)
    watch.add(NodeID(1), group: 0)
    for second in 1...9 {
      for (node, applied) in [(0, second * 10), (1, 1)] {
        let index = LogIndex(UInt64(applied))
        watch.look(
          at: at(Double(second) * 1_000), NodeID(UInt32(node)), .init(last: index, commit: index, applied: index))
      }
    }
    #expect(watch.stragglers(names: threeSites()).map(\.node) == ["us-east-1.1"])
    watch.remove(NodeID(1))
    #expect(watch.stragglers(names: threeSites()) == [])
  }
}
