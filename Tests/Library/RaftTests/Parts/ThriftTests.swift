import Testing

@testable import Raft

@Suite("Thrift: a leader prefers its last quorum") struct ThriftTests {
  private static let interval = TimeSpan.milliseconds(8)
  private static let quarter = TimeSpan.milliseconds(2)

  /// A leader of term 1 whose entry 1 all followers have, and which follower 1 helped to commit.
  private func busyLeader(voters: Int = 3, _ change: (inout Settings) -> Void = { _ in }) -> Solo {
    var leader = Solo(
      voters: voters,
      settings: {
        $0.thriftInterval = ThriftTests.interval
        // Avoids separate messages for the commit index.
        $0.writeBatchInterval = .milliseconds(100)
        change(&$0)
      })
    leader.lead()
    for follower in 1..<voters { leader.receive(accepted(1, 1), from: follower) }
    return leader
  }

  /// The number of entries sent to each node.
  private func entries(_ sent: [Envelope]) -> [Int: Int] {
    sent.reduce(into: [:]) { counts, envelope in
      for append in [envelope].appends { counts[envelope.to.slot, default: 0] += append.entries.count }
    }
  }

  private func propose(to leader: inout Solo) throws -> [Int: Int] {
    entries(try leader.turn { node, _ in _ = try node.propose([7]) })
  }

  private func asked(_ sent: [Envelope]) -> [Int] { sent.filter { ![$0].heartbeats.isEmpty }.map(\.to.slot) }

  private func read(at leader: inout Solo) -> [Int] {
    let id = ReadID(UInt64(leader.reads.count))
    return asked(leader.turn { $0.requestReadIndex(id, at: $1) })
  }

  private func confirm(by follower: Int, _ leader: inout Solo) {
    leader.receive(beaten(1, round: leader.node.state.round.rawValue), from: follower)
  }

  @Test func theSpareGetsTheEntriesOfAnIntervalInOneMessage() throws {
    var leader = busyLeader()
    let end = leader.now + ThriftTests.interval
    for index in UInt64(2)...4 {
      #expect(try propose(to: &leader) == [1: 1])
      leader.receive(accepted(1, index))
      #expect(leader.wait(.milliseconds(2)).isEmpty)
    }
    #expect(leader.node.commitIndex == LogIndex(4))
    #expect(leader.node.nextDeadline == end)
    let sent = leader.timeOut().filter { $0.to == n(2) }.appends
    #expect(sent.map(\.entries.count) == [3])
    #expect(sent.map(\.commit.rawValue) == [4])
  }

  @Test func fiveVotersNeedTwoFollowers() throws {
    var leader = busyLeader(voters: 5)
    #expect(try propose(to: &leader) == [1: 1, 2: 1])
  }

  @Test func unacknowledgedEntriesGoToTheSpareWhichJoinsTheQuorum() throws {
    var leader = busyLeader()
    let end = leader.now + ThriftTests.quarter
    #expect(try propose(to: &leader) == [1: 1])
    #expect(leader.node.nextDeadline == end)
    #expect(entries(leader.timeOut()) == [2: 1])
    leader.receive(accepted(1, 2), from: 2)
    #expect(leader.node.commitIndex == LogIndex(2))
    #expect(try propose(to: &leader) == [2: 1])
  }

  @Test func aLeaderWhoseOwnDiskIsSlowNeedsBoth() throws {
    var leader = busyLeader()
    leader.autoPersist = false
    #expect(try propose(to: &leader) == [1: 1])
    leader.receive(accepted(1, 2))
    #expect(entries(leader.timeOut()) == [2: 1])
    leader.receive(accepted(1, 2), from: 2)
    #expect(try propose(to: &leader) == [1: 1, 2: 1])
  }

  @Test func entriesAfterAnIdlePeriodGoToAllFollowers() throws {
    var leader = busyLeader { $0.writeBatchInterval = .milliseconds(2) }
    leader.wait(ThriftTests.interval)
    #expect(try propose(to: &leader) == [1: 1, 2: 1])
    leader.receive(accepted(1, 2))
    #expect(leader.wait(.milliseconds(2)).appends.map(\.commit.rawValue) == [2, 2])
  }

  @Test func aLearnerIsNeverLeftOut() throws {
    var leader = Solo(learners: 1, settings: { $0.thriftInterval = ThriftTests.interval })
    leader.lead()
    for follower in 1...3 { leader.receive(accepted(1, 1), from: follower) }
    #expect(try propose(to: &leader) == [1: 1, 3: 1])
  }

  @Test func nobodyIsLeftOutWhileThereIsASecretary() throws {
    var leader = busyLeader()
    // Its capacity is zero, so all followers get their entries directly.
    let enlistment = Enlistment(
      incarnation: Incarnation(1), locality: Locality(0), capacity: 0, isRetiring: false, feed: nil)
    leader.receive(.enlistment(enlistment), from: 100)
    #expect(try propose(to: &leader) == [1: 1, 2: 1])
  }

  @Test func flushingDeferredEntriesDoesNotSplitAPendingBatch() throws {
    var leader = busyLeader()
    for _ in 1...2 { _ = try propose(to: &leader) }
    leader.wait(.milliseconds(1))
    leader.receive(accepted(1, 2))
    leader.node.leadership.thrift.hurry(at: leader.now)
    #expect(entries(leader.wait(.zero))[1] == nil)
    #expect(try propose(to: &leader)[1] == 2)
  }

  @Test func anAckFromTheSpareDoesNotFlushDeferredEntriesEarly() throws {
    var leader = busyLeader()
    #expect(try propose(to: &leader) == [1: 1])
    #expect(leader.receive(accepted(1, 1), from: 2).isEmpty)
  }

  @Test func aFollowerThatLagsBeyondTheDeferredEntriesCatchesUpAtFullSpeed() throws {
    var leader = busyLeader {
      $0.maximumEntriesPerMessage = 1
      $0.maximumInflightMessages = 1
    }
    for index in UInt64(2)...4 {
      _ = try propose(to: &leader)
      leader.receive(accepted(1, index))
    }
    #expect(entries(leader.timeOut())[2] == 1)
    _ = try propose(to: &leader)
    #expect(leader.node.leadership.thrift.firstOwed == nil, "who is behind is not left out")
    for index in UInt64(2)...3 { #expect(entries(leader.receive(accepted(1, index), from: 2)) == [2: 1]) }
  }

  @Test(arguments: [
    Message.readIndexRequest(ReadIndexRequest(term: Term(1), id: ReadID(1))),
    .quorumReadRequest(QuorumReadRequest(id: ReadID(1))),
  ])
  func forWhoReadsTheSpareIsSentWhatItLacksAtOnce(question: Message) throws {
    var leader = busyLeader()
    _ = try propose(to: &leader)
    leader.receive(accepted(1, 2))
    let sent = leader.receive(question, from: 2)
    #expect(entries(sent)[2] == 1)
    #expect(sent.filter { $0.to == n(2) }.appends.last?.commit == LogIndex(2))
  }

  @Test func aTransferToTheSpareDoesNotWait() throws {
    var leader = busyLeader()
    _ = try propose(to: &leader)
    #expect(entries(try leader.turn { try $0.transferLeadership(to: n(2), at: $1) })[2] == 1)
  }

  @Test func aGroupDoesNotQuiesceWhileSendsAreDeferred() throws {
    var leader = busyLeader { $0.writeBatchInterval = .zero }
    _ = try propose(to: &leader)
    leader.receive(accepted(1, 2))
    let restsBefore = leader.node.canQuiesce
    #expect(leader.timeOut().appends.map(\.commit.rawValue) == [2])
    leader.receive(accepted(1, 2), from: 2)
    let restsAfter = leader.node.canQuiesce
    #expect(!restsBefore && restsAfter)
    // All followers have all entries, but the deadline keeps the group awake: a commit index may still be deferred.
    leader.node.leadership.thrift.recordDeferral(from: LogIndex(3), leader.node.state)
    let restsWithDeadline = leader.node.canQuiesce
    #expect(!restsWithDeadline)
  }

  @Test func aMembershipChangeGoesToAllFollowers() throws {
    var leader = busyLeader()
    let sent = try leader.turn { node, _ in _ = try node.propose(ConfigurationChange([.addLearner(n(3))])) }
    #expect(entries(sent) == [1: 1, 2: 1])
    #expect(try propose(to: &leader) == [1: 1, 2: 1])
  }

  @Test func readRoundsGoToTheFollowersThatConfirmedTheLastOne() {
    var leader = busyLeader()
    #expect(read(at: &leader) == [1, 2])
    confirm(by: 2, &leader)
    #expect(read(at: &leader) == [2])
    #expect(leader.reads.count == 1, "the leader alone confirms nothing")
    confirm(by: 2, &leader)
    #expect(leader.reads.map(\.index) == [LogIndex(1), LogIndex(1)])
    #expect(asked(leader.wait(ThriftTests.interval)) == [])
    #expect(read(at: &leader) == [1, 2])
  }

  @Test func aRoundThatIsNotConfirmedGoesToAll() {
    var leader = busyLeader()
    _ = read(at: &leader)
    confirm(by: 2, &leader)
    #expect(read(at: &leader) == [2])
    #expect(asked(leader.wait(ThriftTests.quarter)) == [1, 2])
    confirm(by: 1, &leader)
    #expect(leader.reads.count == 2)
    #expect(read(at: &leader) == [1])
  }

  @Test func readsDoNotAffectWhichFollowersGetEntries() throws {
    var leader = busyLeader()
    _ = read(at: &leader)
    confirm(by: 2, &leader)
    #expect(try propose(to: &leader) == [1: 1])
  }
}
