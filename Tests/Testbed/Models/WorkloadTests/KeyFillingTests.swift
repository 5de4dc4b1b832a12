import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import Testing

@testable import RaftWorkload

/// The keys that exist when a workload begins, and the clients that write them.
@Suite("Initial keys") struct KeyFillingTests {
  @Test("The largest phase sets the key count, and the first phase with a key sets its value's length")
  func phases() {
    let keys = PreparedKeys(for: [
      phase(.readOnly, keyCount: 3, value: .constant(20)), phase(.ycsbA, keyCount: 5, value: .uniform(30...40)),
      phase(.increments, keyCount: 2), phase(.ycsbA, keyCount: 4, value: .constant(9)),
    ])
    #expect(keys.count == 7)
    #expect(keys.value(of: Key("user2")) == Array("user2;..............".utf8))
    #expect(keys.value(of: Key("user4")).map { (30...40).contains($0.count) } == true)
    #expect(keys.value(of: Key("count1")) == Array("0".utf8))
    for absent in ["user5", "user-1", "user01", "user", "count2", "user1;"] {
      #expect(keys.value(of: Key(absent)) == nil, "\(absent)")
    }
  }

  /// Runs clients that fill a store, losing some replies. Returns the store and the number of commands it executed.
  static func fill(_ keys: PreparedKeys, into contents: KeyFilling.StoreContents, _ store: Store) throws -> (
    Store, World
  ) {
    var store = store
    var index = store.appliedIndex
    var world = World(
      try SiteClients(
        filling: keys, into: contents, site: SiteID(3), servers: [NodeID(0)], random: RandomSource(seed: 1)))
    var count = 0
    world.run(until: .distantFuture) { send, _ in
      count += 1
      if count % 7 == 0 { return .silence }
      if count % 5 == 0 { return .answer(.busy, after: .milliseconds(1)) }
      index = index.next
      let command = Command(
        client: send.request.client, sequence: send.request.sequence, operation: send.request.operation)
      return store.apply(command, at: index).result.map { Reaction.answer(.done($0), after: .milliseconds(2)) }
        ?? .silence
    }
    return (store, world)
  }

  @Test("An empty store has them all afterwards, and the clients are done")
  func emptyStore() throws {
    let keys = PreparedKeys(for: [phase(keyCount: 1_000, value: .constant(900))])
    let (store, world) = try Self.fill(keys, into: .empty, Store())
    #expect(store.keyCount == 1_000 && world.clients.isDrained && world.records.allSatisfy(\.isOK))
    #expect(store.sortedContents.allSatisfy { keys.value(of: $0.key) == $0.value })
    #expect(world.commands.reduce(0) { $0 + KeyFilling.progress(of: $1).present } == 1_000)
    // Batches are bounded by their bytes.
    #expect(world.commands.count >= 4)
  }

  @Test("With several groups, each batch targets one group and each key is sent once", arguments: [0, 1, 7, 700])
  func severalGroups(count: Int) {
    let keys = PreparedKeys(for: count == 0 ? [] : [phase(keyCount: count, value: .constant(9))])
    let router = KeyRouter(groups: [GroupID(0), GroupID(2), GroupID(5)], version: RoutingVersion(1))
    var filling = KeyFilling(keys, into: .empty, by: router)
    var seen: [Key] = []
    while !filling.isExhausted {
      let operation = filling.draw().operation
      #expect(router.group(of: operation) != nil)
      guard case .putMany(let pairs) = operation else { return #expect(Bool(false), "found \(operation)") }
      seen += pairs.elements.map(\.key)
    }
    #expect(seen.count == count && Set(seen).count == count)
  }

  @Test("Existing keys in a used store stay unchanged")
  func usedStore() throws {
    let keys = PreparedKeys(for: [phase(keyCount: 600, value: .constant(10))])
    var used = Store()
    for number in 0..<600 where number < 256 || number % 3 == 0 {
      let put = Operation.put(WorkloadKey.key(number), [7])
      _ = used.apply(
        Command(client: .sessionless, sequence: SequenceNumber(1), operation: put), at: used.appliedIndex.next)
    }
    let before = used.keyCount
    let (store, world) = try Self.fill(keys, into: .used, used)
    #expect(store.keyCount == 600)
    for (key, value) in store.sortedContents { #expect(value == [7] || value == keys.value(of: key)) }
    #expect(store.sortedContents.count { $0.value == [7] } == before)
    let progress = world.commands.map { KeyFilling.progress(of: $0) }
    #expect(progress.reduce(0) { $0 + $1.present } == 600 && progress.reduce(0) { $0 + $1.written } == 600 - before)
  }
}
