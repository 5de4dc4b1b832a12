import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite struct RequestLanesTests {
  /// Lanes in which a replica has reported this queue for 200 ms, with a hundred reads in flight.
  private func makeLanes(queueing: TimeSpan) -> (lanes: RequestLanes, lane: Int) {
    var lanes = RequestLanes(targets: QueueingTargets(.milliseconds(100)))
    let lane = lanes.lane(ofReplica: NodeID(1), .linearizable)
    lanes.enter(lane, weight: 100, at: .zero)
    for time in [500, 600, 700] as [Int64] {
      lanes.recordResult(
        in: lane, weight: 1, from: NodeID(1), sent: .zero, queueing: queueing, excess: 1,
        at: .zero + .milliseconds(time))
    }
    return (lanes, lane)
  }

  @Test(arguments: [(50, false), (400, true)] as [(Int64, Bool)])
  func onlyAReportedQueueLimitsALane(milliseconds: Int64, isLimited: Bool) {
    var (lanes, lane) = makeLanes(queueing: .milliseconds(milliseconds))
    #expect((lanes.nextStart(in: lane) == .distantFuture) == isLimited)
    let other = lanes.lane(ofReplica: NodeID(2), .linearizable)
    #expect(!lanes.isLimited(other))
  }

  @Test func aLaneThatWasIdleHasNoLimit() {
    var (lanes, lane) = makeLanes(queueing: .milliseconds(400))
    lanes.leave(lane, weight: 100)
    lanes.enter(lane, weight: 1, at: .zero + .seconds(3))
    #expect(!lanes.isLimited(lane))
  }

  @Test func aTimeoutMeansOverloadOnlyWhileResultsArrive() {
    let (lanes, lane) = makeLanes(queueing: .milliseconds(400))
    #expect(lanes.isOverloaded(lane, timeout: .seconds(1), at: .zero + .seconds(1)))
    #expect(!lanes.isOverloaded(lane, timeout: .seconds(1), at: .zero + .seconds(2)))
  }
}
