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
    #expect(room(in: lane, of: lanes, at: now) == 500)
  }

  @Test(arguments: [(NodeID(1), 100), (NodeID(2), 5)])
  func onlyReadsAtTheLeaderKeepUpTheLimitOfWrites(reader: NodeID, limit: Int) {
    var lanes = RequestLanes(target: .milliseconds(100))
    lanes.changeLeader(to: NodeID(1), of: GroupID(0), servers: [], at: .zero)
    let (reads, writes) = (lanes.lane(ofReplica: reader, .linearizable), lanes.lane(of: GroupID(0), .write))
    for (lane, count) in [(reads, 800), (writes, 1)] {
      lanes.enter(lane, weight: count, at: .zero)
      lanes.holdBacklog(in: lane, at: .zero)
    }
    let now = Instant.zero + .milliseconds(10)
    lanes.recordResult(in: writes, weight: 1, from: NodeID(1), sent: .zero, at: now)
    lanes.leave(writes, weight: 1)
    #expect(room(in: writes, of: lanes, at: now) == limit)
  }

  /// The queue of 150 ms is between the target and twice the target.
  @Test(arguments: [[1], [2], [1, 2], [2, 1]] as [[UInt32]])
  func readsAtTheLeaderAcceptOnlyTheQueueThatWritesDo(leaders: [UInt32]) {
    var lanes = RequestLanes(target: .milliseconds(100))
    for leader in leaders { lanes.changeLeader(to: NodeID(leader), of: GroupID(0), servers: [], at: .zero) }
    let lane = lanes.lane(ofReplica: NodeID(1), .linearizable)
    func at(_ milliseconds: Int64) -> Instant { .zero + .milliseconds(milliseconds) }
    lanes.recordResult(in: lane, weight: 1, from: NodeID(1), sent: .zero, at: at(10))
    lanes.holdBacklog(in: lane, at: at(10))
    lanes.enter(lane, weight: 100, at: at(10))
    for sent: Int64 in [10, 110] {
      lanes.recordResult(in: lane, weight: 1, from: NodeID(1), sent: at(sent), at: at(sent + 160))
    }
    lanes.leave(lane, weight: 100)
    #expect((room(in: lane, of: lanes, at: at(270)) < 100) == (leaders.last == 1))
  }

  /// How many more operations a lane admits, up to 3,000.
  private func room(in lane: Int, of lanes: RequestLanes, at now: Instant) -> Int {
    var (lanes, admitted) = (lanes, 0)
    while lanes.nextStart(in: lane) != .distantFuture, admitted < 3_000 {
      lanes.enter(lane, weight: 1, at: now)
      admitted += 1
    }
    return admitted
  }
}
