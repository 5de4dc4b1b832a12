import Raft
import RaftTraces
import Testing

@testable import RaftExperimentEngine

@Suite struct InstanceLifeCycleTests {
  @Test("A node serves once it has caught up and has its role, in either order", arguments: [true, false])
  func ready(joinsFirst: Bool) {
    let steps: [InstanceLifeCycle.Event] = [.joined(as: .learner), .caughtUp(bytesReceived: 9)]
    var life = InstanceLifeCycle()
    life.apply(.started(NodeID(4)), at: .zero)
    life.apply(steps[joinsFirst ? 0 : 1], at: .zero + .seconds(1))
    #expect(life.phase == (joinsFirst ? .catchingUp : .joining) && life.readyAt == nil)
    life.apply(steps[joinsFirst ? 1 : 0], at: .zero + .seconds(2))
    #expect(life.phase == .serving && life.readyAt?.seconds == 2 && life.bytesToCatchUp == 9)
  }

  @Test("In any order of events, no phase repeats, no time is overwritten and no termination is postponed")
  func anyOrder() {
    var random = RandomSource(seed: 1)
    var reached: Set<InstanceLifeCycle.Phase> = []
    for _ in 0..<500 {
      var life = InstanceLifeCycle()
      for second in Int64(0)..<12 {
        let now = Instant.zero + .seconds(second)
        let later = now + random.next(in: .zero ... .seconds(30))
        let events: [InstanceLifeCycle.Event] = [
          .started(NodeID(1)), .provisioned(NodeID(2), as: .voter), .joined(as: .learner), .caughtUp(bytesReceived: 1),
          .rebalanceRecommended, .noticed(terminatesAt: later), .drain, .dismissed(leavesAt: later), .ended,
        ]
        let before = life
        let isApplied = life.apply(events[Int(random.next(below: UInt64(events.count)))], at: now)
        #expect(isApplied == (life != before) && life.phase >= before.phase)
        #expect((life.node == nil) == [.requested, .ended].contains(life.phase))
        #expect(life.terminatesAt ?? .distantFuture <= before.terminatesAt ?? .distantFuture)
        for time in [\InstanceLifeCycle.startedAt, \.caughtUpAt, \.readyAt, \.drainingSince, \.noticedAt, \.leavesAt] {
          #expect(before[keyPath: time] == nil || life[keyPath: time] == before[keyPath: time])
        }
        reached.insert(life.phase)
      }
    }
    #expect(reached.count == 6)
  }
}
