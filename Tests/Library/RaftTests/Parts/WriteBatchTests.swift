import Testing

@testable import Raft

@Suite("Batches of writes across turns") struct WriteBatchTests {
  private static let interval = TimeSpan.milliseconds(2)

  /// A leader of term 1 that has just sent entry 2 to both followers, which have all earlier entries.
  private func busyLeader(_ change: (inout Settings) -> Void = { _ in }) throws -> Solo {
    var leader = Solo(settings: {
      $0.writeBatchInterval = WriteBatchTests.interval
      change(&$0)
    })
    leader.lead()
    for follower in 1...2 { leader.receive(accepted(1, 1), from: follower) }
    try #require(try propose(to: &leader) == [1, 1], "nothing is under way, so that it leaves at once")
    return leader
  }

  /// Proposes a command, and returns the entry count of each append that is sent.
  private func propose(bytes: Int = 1, to leader: inout Solo) throws -> [Int] {
    try leader.turn { node, _ in _ = try node.propose([UInt8](repeating: 7, count: bytes)) }.appends.map(
      \.entries.count)
  }

  @Test func proposalsAreSentWithTheCommitOfThePreviousBatch() throws {
    var leader = try busyLeader()
    for _ in 1...3 { #expect(try propose(to: &leader) == []) }
    let sent = leader.receive(accepted(1, 2)).appends
    #expect(sent.map(\.entries.count) == [3, 3])
    #expect(sent.map(\.commit.rawValue) == [2, 2])
    #expect(leader.disk.entries.count == 5)
  }

  /// A busy leader that has just committed entry 2 after 100 µs, with three more entries waiting.
  private func groupCommitLeader() throws -> Solo {
    var leader = try busyLeader()
    for _ in 1...3 { _ = try propose(to: &leader) }
    leader.wait(.microseconds(100))
    try #require(leader.receive(accepted(1, 2)).isEmpty)
    return leader
  }

  @Test func groupCommitWaitsForTheClientsThatJustGotReplies() throws {
    var leader = try groupCommitLeader()
    #expect(try propose(to: &leader) == [4, 4])
    leader.wait(.microseconds(100))
    leader.receive(accepted(1, 6))
    for _ in 1...3 { #expect(try propose(to: &leader) == []) }
    #expect(try propose(to: &leader) == [4, 4])
  }

  @Test func groupCommitWaitsAtMostTwiceTheCommitLatency() throws {
    var leader = try groupCommitLeader()
    #expect(leader.node.nextDeadline == leader.now + .microseconds(200))
    #expect(leader.timeOut().appends.map(\.entries.count) == [3, 3])
  }

  @Test func aHostIsToldWhenClientsWaitForTheDeadline() throws {
    var leader = try groupCommitLeader()
    var held = [leader.node.holdsBackRequests]
    leader.timeOut()
    held.append(leader.node.holdsBackRequests)
    leader = try busyLeader { $0.readBatchInterval = .milliseconds(1) }
    for id in UInt64(1)...2 {
      leader.turn { $0.requestReadIndex(ReadID(id), at: $1) }
      held.append(leader.node.holdsBackRequests)
    }
    #expect(held == [true, false, false, true])
  }

  @Test func aSingleClientNeverWaits() throws {
    var leader = try busyLeader()
    for index in UInt64(2)...9 {
      leader.wait(.microseconds(100))
      leader.receive(accepted(1, index))
      #expect(try propose(to: &leader) == [1, 1])
    }
  }

  @Test func groupCommitBacksOffWhenClientsDoNotReturn() {
    var groupCommit = GroupCommit()
    func tries(in commits: Int, answered: Int, waiting: Int) -> Int {
      (0..<commits).count { _ in
        groupCommit.recordCommit(of: answered, waiting: waiting)
        return groupCommit.end(awaitingMoreThan: LogIndex(100), at: .zero) != nil
      }
    }
    #expect(tries(in: 1_000, answered: 4, waiting: 4) <= 11)
    #expect(tries(in: 10 * GroupCommit.longestPause, answered: 4, waiting: 4) <= 10)
    _ = tries(in: GroupCommit.longestPause, answered: 8, waiting: 0)
    #expect(tries(in: 100, answered: 8, waiting: 0) == 100)
  }

  @Test func groupCommitIgnoresTheBackoffWithManyClients() {
    var groupCommit = GroupCommit()
    func tries(answered: Int, waiting: Int) -> Int {
      (0..<1_000).count { _ in
        groupCommit.recordCommit(of: answered, waiting: waiting)
        return groupCommit.end(awaitingMoreThan: LogIndex(100), at: .zero) != nil
      }
    }
    #expect(tries(answered: 15, waiting: 15) <= 11)
    #expect(tries(answered: 15, waiting: 16) == 1_000)
    #expect(tries(answered: 24, waiting: 12) <= 11, "a steady load that a wait has made large commits of")
    #expect(tries(answered: 24, waiting: 3) == 1_000)
  }

  @Test(arguments: [(15, 0, 2), (16, 0, 3), (24, 3, 3), (24, 4, 2), (1, 15, 2), (1, 16, 3)])
  func groupCommitWaitsLongerForManyClients(answered: Int, waiting: Int, milliseconds: Int64) {
    var groupCommit = GroupCommit()
    groupCommit.recordCommit(of: answered, waiting: waiting)
    #expect(groupCommit.end(awaitingMoreThan: LogIndex(100), at: .zero) == .zero + .milliseconds(milliseconds))
  }

  @Test(arguments: [(100, 300), (700, 1_300)])
  func manyClientsAreAwaitedForThreeCommitLatenciesWithinTheInterval(took: Int64, wait: Int64) throws {
    var leader = try busyLeader()
    for _ in 1...16 { _ = try propose(to: &leader) }
    try #require(leader.receive(accepted(1, 2)).appends.map(\.entries.count) == [16, 16])
    leader.wait(.microseconds(took))
    leader.receive(accepted(1, 18))
    #expect(try propose(to: &leader) == [])
    #expect(leader.node.nextDeadline == leader.now + .microseconds(wait))
  }

  @Test func proposalsWaitNoLongerThanTheInterval() throws {
    var leader = try busyLeader()
    let end = leader.now + WriteBatchTests.interval
    leader.wait(.milliseconds(1))
    #expect(try propose(to: &leader) == [])
    #expect(leader.node.nextDeadline == end)
    #expect(leader.timeOut().appends.map(\.entries.count) == [1, 1])
    #expect(leader.node.nextDeadline > end + WriteBatchTests.interval)
  }

  @Test func aFullMessageIsSentImmediately() throws {
    var leader = try busyLeader { $0.maximumEntriesPerMessage = 2 }
    #expect(try propose(to: &leader) == [])
    #expect(try propose(to: &leader) == [2, 2])
    #expect(try propose(bytes: 1 << 20, to: &leader) == [1, 1])
  }

  @Test func aCommitIndexWithoutEntriesIsSentBeforeTheGroupQuiesces() throws {
    var leader = try busyLeader()
    for follower in 1...2 { #expect(leader.receive(accepted(1, 2), from: follower).isEmpty) }
    let restsBefore = leader.node.canQuiesce
    #expect(leader.wait(WriteBatchTests.interval).appends.map(\.commit.rawValue) == [2, 2])
    let restsAfter = leader.node.canQuiesce
    #expect(!restsBefore && restsAfter)
  }

  @Test func aReadIndexRequestFlushesTheCommitIndex() throws {
    var leader = try busyLeader()
    leader.receive(accepted(1, 2))
    let sent = leader.receive(.readIndexRequest(ReadIndexRequest(term: Term(1), id: ReadID(1))), from: 2)
    #expect(sent.appends.map(\.commit.rawValue) == [2, 2])
  }

  @Test func aLeaderThatStepsDownPersistsItsPendingBatch() throws {
    var leader = try busyLeader()
    #expect(try propose(to: &leader) == [])
    leader.receive(beat(2))
    #expect(leader.node.role == .follower)
    #expect(leader.disk.entries.count == 3)
  }

  @Test func aTransferFlushesThePendingBatch() throws {
    var leader = try busyLeader()
    #expect(try propose(to: &leader) == [])
    let sent = try leader.turn { try $0.transferLeadership(to: n(1), at: $1) }
    #expect(sent.appends.filter { !$0.entries.isEmpty }.count == 2)
  }
}

extension GroupCommit {
  /// Records a commit that took 1 ms, at time zero and with a last log index of 100.
  fileprivate mutating func recordCommit(of answered: Int, waiting: Int) {
    recordCommit(
      of: answered, waiting: waiting, logEnd: LogIndex(100), took: .milliseconds(1), at: .zero, limit: .distantFuture)
  }
}
