import Raft
import RaftStorage
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("State exported from a group") struct FrozenStateCopyTests {
  private func store(_ state: FrozenState) throws -> Store {
    var restorer = SnapshotRestorer()
    for part in state.parts(of: 100) { try restorer.consume(part) }
    return try restorer.finish()
  }

  @Test func aCommandThatIsRepeatedAfterARestoreIsNotExecutedTwice() throws {
    var group = try ServerGroup()
    #expect(group.servers[0].frozen == nil)
    group.elect(0)
    group.ask(0, .put(Key("a"), [1]), client: 9, sequence: 5)
    group.deliver()
    var restored = try store(try #require(group.servers[0].frozen))
    #expect(restored.read(Key("a")) == [1])
    let again = Command(client: ClientID(9), sequence: SequenceNumber(5), operation: .put(Key("a"), [2]))
    let index = restored.appliedIndex.next
    #expect(restored.apply(again, at: index) == .repeated(.stored))
    #expect(restored.read(Key("a")) == [1])
  }

  @Test func replayIncludesAStoppedMembersUncommittedEntries() throws {
    func entry(_ number: UInt64) -> Entry {
      let operation = Operation.put(Key("k\(number)"), [UInt8(number)])
      let command = Command(client: ClientID(1), sequence: SequenceNumber(number), operation: operation)
      return Entry(term: Term(3), payload: .command(command.encoded()))
    }
    let change = Entry(
      term: Term(3), payload: .configuration(ConfigurationChange([.addVoter(NodeID(4))], transition: .automatic)))
    let state = DurableState(
      hardState: HardState(term: Term(3), vote: nil, commit: LogIndex(1)),
      snapshot: SnapshotDescription(last: .zero, configuration: Configuration(voters: [NodeID(1), NodeID(2)])),
      entries: [entry(1), entry(2), change, entry(3)])
    let replayed = try FrozenState.replaying(RecoveredStorage(state: state, snapshot: nil), of: NodeID(1))
    let frozen = try #require(replayed)
    #expect(frozen.description.last == LogPosition(index: LogIndex(4), term: Term(3)))
    #expect(frozen.description.configuration.voters == [NodeID(1), NodeID(2), NodeID(4)])
    let restored = try store(frozen)
    #expect((1...3).map { restored.read(Key("k\($0)")) } == [[1], [2], [3]])
  }
}
