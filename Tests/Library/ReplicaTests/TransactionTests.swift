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

  @Test("No transaction is logged until all nodes support them, and older encodings are used where possible")
  func olderNodes() throws {
    var group = try ServerGroup()
    group.elect(0)
    let last = group.servers[0].node.lastPosition.index
    group.servers[0].timedOperationObstacle = "node 2 is old"
    group.ask(0, call(.lpush, "l", "x"), sequence: 1)
    group.ask(0, call(.llen, "l"), sequence: 2)
    group.deliver()
    guard case .done(.reply(let refusal)) = try #require(group.outcomes(1).first) else { throw NoReply() }
    #expect(Array(IteratorSequence(refusal.parts)) == [.error(Array("ERR node 2 is old".utf8)[...])])
    #expect(group.servers[0].node.lastPosition.index == last)
    group.ask(0, call(.set, "k", "v", "XX", "GET"), sequence: 3)
    group.deliver()
    #expect(group.outcomes(3) == [.done(.exchanged(false, old: nil))])
    let entry = group.servers[0].node.entry(at: group.servers[0].node.lastPosition.index)
    guard case .command(let bytes) = entry.payload else { throw NoReply() }
    #expect(!(try Command(decoding: bytes).operation.isTimed) && !group.servers[0].store.hasTransactions)

    group.servers[0].timedOperationObstacle = nil
    group.ask(0, call(.lpush, "l", "x"), sequence: 4)
    group.deliver()
    // After the first transaction, the group supports them permanently.
    group.servers[0].timedOperationObstacle = "node 2 is old"
    group.ask(0, call(.lpush, "l", "x"), sequence: 5)
    group.deliver()
    #expect(group.outcomes(5).count == 1 && group.servers[0].store.keyCount == 1)
    guard case .done(.reply(let answer)) = try #require(group.outcomes(5).first) else { throw NoReply() }
    #expect(Array(IteratorSequence(answer.parts)) == [.integer(2)])
  }

  @Test("The first transaction triggers a snapshot, which stops older versions from opening the directory")
  func sealing() throws {
    var settings = ServerSettings()
    settings.snapshotEvery = 1_000
    var group = try ServerGroup(settings: settings)
    group.elect(0)
    group.ask(0, .put(Key("k"), [1]), sequence: 1)
    group.deliver()
    #expect(group.servers[0].snapshots.latest == nil)
    for sequence in 2...4 as ClosedRange<UInt64> {
      group.ask(0, call(.lpush, "l", "x"), sequence: sequence)
      group.deliver()
    }
    #expect(group.servers[0].snapshots.latest != nil)
    // A snapshot's version is the byte after the four-byte magic number.
    let version: [UInt8] = try group.servers[0].snapshots.latest!.content.part(from: 4, limit: 1)
    #expect(version == [2])
  }

  private struct NoReply: Error {}
}
