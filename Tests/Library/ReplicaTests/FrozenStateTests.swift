import Raft
import RaftStorage
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("States that are encoded in the background") struct FrozenStateTests {
  func settings(in kind: TableKind) -> ServerSettings {
    var settings = ServerSettings()
    settings.state.tables = kind.source
    settings.snapshotEvery = 200
    settings.keepEntries = 4
    return settings
  }

  /// Puts, appends and deletions over enough keys to split the table into many parts.
  func operation(_ number: UInt64) -> Operation {
    let key = Key("k\(number &* 7_919 % 1_000)")
    switch number % 5 {
    case 0: return .delete(key)
    case 1: return .append(key, Array("\(number)".utf8))
    default: return .put(key, Array("\(number)".utf8))
    }
  }

  /// A leader with a state that waits to be encoded, and the digest that it had then.
  func frozen(in kind: TableKind) throws -> (group: ServerGroup, digest: UInt64, next: UInt64) {
    var group = try ServerGroup(settings: settings(in: kind), in: kind)
    group.elect(0)
    group.slowEncoders = [0]
    var number: UInt64 = 0
    var digest: UInt64 = 0
    while group.frozen.isEmpty {
      number += 1
      group.ask(0, operation(number), sequence: number)
      group.deliver()
      digest = group.servers[0].store.digest
    }
    return (group, digest, number + 1)
  }

  @Test(arguments: TableKind.available)
  func aSnapshotIsPointInTimeHoweverLateItIsEncoded(in kind: TableKind) throws {
    var (group, digest, next) = try frozen(in: kind)
    let description = group.frozen[0].description
    for number in next..<next + 1_000 {
      group.ask(0, operation(number), sequence: number)
      group.deliver()
    }
    #expect(group.frozen.count == 1, "one snapshot is under way at a time")
    #expect(group.servers[0].store.digest != digest)
    let save = try #require(try group.frozen[0].encoded())
    #expect(save.description == description)
    let restored = try ReplicaServer<Store>.restore(save.content, settings(in: kind))
    #expect(restored.digest == digest && restored.appliedIndex == description.last.index)

    // The log is compacted up to that point, and the snapshot plus the remaining log give the latest state.
    group.servers[0].snapshotSaved(save, at: group.now)
    let node = group.servers[0].node
    #expect(node.snapshot.last == description.last)
    #expect(node.firstIndex == LogIndex(description.last.index.rawValue - 3))
    var entries: [Entry] = []
    var index = description.last.index
    while index < node.lastPosition.index {
      index = index.next
      entries.append(node.entry(at: index))
    }
    let state = DurableState(
      hardState: HardState(term: node.term, vote: nil, commit: node.commitIndex), snapshot: description,
      entries: entries)
    var again = try ReplicaServer<Store>(
      id: NodeID(0), state: state, snapshot: save.content, raft: Settings(), settings: settings(in: kind),
      random: RandomSource(seed: 1), incarnation: 2, now: group.now)
    again.endTurn(at: group.now)
    #expect(again.store.digest == group.servers[0].store.digest)
  }

  @Test(arguments: TableKind.available)
  func aStateThatIsNeverEncodedCompactsNothingAndAnotherIsTaken(in kind: TableKind) throws {
    var (group, _, next) = try frozen(in: kind)
    #expect(try group.frozen[0].encoded(while: { false }) == nil)
    #expect(group.servers[0].node.firstIndex == LogIndex(1))
    group.servers[0].snapshotGivenUp()
    group.slowEncoders = []
    group.ask(0, operation(next), sequence: next)
    group.deliver()
    #expect(group.servers[0].node.snapshot.last.index >= group.frozen[0].description.last.index)
  }

  @Test func aSnapshotThatDoesNotFitOnDiskIsNotRetriedImmediately() throws {
    var (group, _, next) = try frozen(in: .memory)
    let every = UInt64(settings(in: .memory).snapshotEvery)
    let first = group.frozen[0].description.last.index
    group.servers[0].snapshotGivenUp(forWantOfRoom: true)
    for _ in 0..<every / 10 - 1 {
      group.ask(0, operation(next), sequence: next)
      group.deliver()
      next += 1
    }
    #expect(group.frozen.count == 1)
    for _ in 0..<2 {
      group.ask(0, operation(next), sequence: next)
      group.deliver()
      next += 1
    }
    #expect(group.frozen.count == 2 && group.frozen[1].description.last.index > first)
  }

  @Test(arguments: TableKind.available)
  func aSnapshotThatComesAfterANewerOneOfTheLeaderIsIgnored(in kind: TableKind) throws {
    var settings = settings(in: kind)
    // A lagging follower must get a snapshot here, not the log.
    settings.maximumRetainedBytes = 0
    var group = try ServerGroup(settings: settings, in: kind)
    group.elect(0)
    group.slowEncoders = [2]
    var number: UInt64 = 0
    func write(_ count: Int) {
      for _ in 0..<count {
        number += 1
        group.ask(0, operation(number), sequence: number)
        group.deliver()
      }
      group.advance(0, by: .milliseconds(200))
    }
    while group.frozen.isEmpty { write(1) }
    group.silent = [2]
    write(1_000)
    group.silent = []
    for _ in 0..<20 { group.advance(0, by: .milliseconds(200)) }
    let newest = group.servers[2].node.snapshot
    #expect(newest.last.index > group.frozen[0].description.last.index)
    #expect(group.servers[2].store.digest == group.servers[0].store.digest)
    group.servers[2].snapshotSaved(try #require(try group.frozen[0].encoded()), at: group.now)
    #expect(group.servers[2].node.snapshot == newest)
    // The next snapshot is taken as usual.
    group.slowEncoders = []
    write(400)
    #expect(group.servers[2].node.snapshot.last.index > newest.last.index)
    #expect(group.servers[2].store.digest == group.servers[0].store.digest)
  }
}
