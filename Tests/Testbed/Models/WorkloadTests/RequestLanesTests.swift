import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite struct RequestLanesTests {
  @Test func aBacklogThatTimesOutLeavesAReplicaTheLimitThatItHasSustained() {
    var (lanes, now) = (RequestLanes(target: .milliseconds(100)), Instant.zero)
    let lane = lanes.lane(ofReplica: NodeID(1), .linearizable)
    for _ in 0..<1_000 {
      lanes.enter(lane, weight: 1, at: now)
      lanes.recordResult(in: lane, weight: 1, from: NodeID(1), sent: now, at: now + .milliseconds(1))
      lanes.leave(lane, weight: 1)
      now = now + .milliseconds(1)
    }
    lanes.enter(lane, weight: 2_000, at: now)
    lanes.holdBacklog(in: lane, at: now)
    for _ in 0..<2_000 {
      _ = lanes.recordTimeout(in: lane, weight: 1, timeout: .seconds(1), at: now)
      lanes.leave(lane, weight: 1)
    }
    var admitted = 0
    while lanes.nextStart(in: lane) != .distantFuture, admitted < 3_000 {
      lanes.enter(lane, weight: 1, at: now)
      admitted += 1
    }
    #expect(admitted == 500)
  }
}
