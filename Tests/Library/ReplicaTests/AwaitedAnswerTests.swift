import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Whether a server is blocked on I/O") struct AwaitedAnswerTests {
  private var group: ServerGroup

  init() throws {
    group = try ServerGroup()
    group.elect(0)
  }

  private mutating func awaiting() -> [Int] { (0..<3).filter { group.servers[$0].isBlockedOnIO } }

  @Test mutating func aLeaderIsBlockedUntilItsEntriesAreCommitted() {
    #expect(awaiting() == [])
    group.ask(0, .put(Key("k"), [1]), sequence: 1)
    #expect(awaiting() == [0])
    // Followers have the entry, and have not heard of its commit.
    group.deliver { $0.to == NodeID(0) }
    #expect(awaiting() == [0])
    group.deliver()
    #expect(awaiting() == [])
  }

  @Test mutating func aMemberIsBlockedWhileItsDiskWrites() {
    group.stuckDisks = [2]
    group.ask(0, .put(Key("k"), [1]), sequence: 1)
    group.deliver()
    #expect(awaiting() == [2])
  }

  @Test mutating func aLeaderIsBlockedUntilItsReadsAreConfirmed() {
    group.ask(0, .get(Key("k")), sequence: 1)
    #expect(awaiting() == [0])
    group.deliver()
    #expect(awaiting() == [])
  }
}
