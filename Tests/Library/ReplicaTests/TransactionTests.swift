import Raft
import RaftStorage
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Transactions of a group") struct TransactionTests {
  private func call(_ command: DataCommand, _ arguments: String...) -> Operation {
    .transaction(Transaction(Transaction.Call(command, arguments.map { Array($0.utf8) }), seed: 1))
  }

  @Test("Keys expire by the leader's clock, at the same log position everywhere, without a request")
  func expiry() throws {
    var group = try ServerGroup()
    group.elect(0)
    for slot in 0..<3 { group.servers[slot].calendar = .seconds(1_000_000 * Int64(slot + 1)) }
    group.ask(0, call(.psetex, "k", "700", "v"), sequence: 1)
    group.deliver()
    #expect(group.outcomes(1).count == 1)
    #expect(group.servers.allSatisfy { $0.store.keyCount == 1 })
    let due = group.now + .milliseconds(700)
    #expect(group.servers[0].nextDeadline <= due)
    group.advance(0, by: .milliseconds(699))
    #expect(group.servers.allSatisfy { $0.store.keyCount == 1 })
    group.advance(0, by: .milliseconds(1))
    // The followers learn of the commit with the next message.
    group.advance(0, by: .milliseconds(150))
    #expect(group.servers.allSatisfy { $0.store.keyCount == 0 })
    #expect(group.servers.allSatisfy { $0.store.digest == group.servers[0].store.digest })
    let last = group.servers[0].node.lastPosition.index
    for _ in 0..<10 { group.advance(0, by: .milliseconds(150)) }
    #expect(group.servers[0].node.lastPosition.index == last)
  }

  @Test("KEEPTTL keeps an expiry whose entry is not applied yet")
  func keptTime() throws {
    var group = try ServerGroup()
    group.elect(0)
    group.ask(0, call(.psetex, "k", "700", "v"), sequence: 1)
    group.ask(0, call(.set, "k", "w", "KEEPTTL"), sequence: 2)
    group.deliver()
    #expect(group.servers[0].store.read(Key("k")) == Array("w".utf8))
    for _ in 0..<6 { group.advance(0, by: .milliseconds(150)) }
    #expect(group.servers.allSatisfy { $0.store.keyCount == 0 })
  }

  @Test("While the log accepts no entries, expiry is postponed and the host does not spin")
  func waiting() throws {
    var group = try ServerGroup()
    group.elect(0)
    group.ask(0, call(.psetex, "k", "200", "v"), sequence: 1)
    group.deliver()
    // A leader appends nothing during a leadership transfer.
    group.silent = [1, 2]
    try group.servers[0].transferLeadership(to: NodeID(1), at: group.now)
    let last = group.servers[0].node.lastPosition.index
    group.advance(0, by: .milliseconds(200))
    #expect(group.servers[0].node.role == .leader && group.servers[0].node.lastPosition.index == last)
    #expect(group.servers[0].nextDeadline > group.now)
    group.silent = []
    for _ in 0..<30 { group.advance(0, by: .milliseconds(150)) }
    #expect(group.servers[0].store.keyCount == 0)
  }
}
