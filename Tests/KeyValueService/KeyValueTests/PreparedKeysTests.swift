import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

/// Stores that are preloaded with keys before their first command.
@Suite("Prepared keys") struct PreparedKeysTests {
  static let keys = PreparedKeys([
    .init(prefix: "user", numbers: 0..<40, content: .text(0...30)),
    .init(prefix: "count", numbers: 0..<5, content: .zero),
  ])

  /// The same keys with the same values, written one by one.
  static func written() -> Store {
    var store = Store()
    for place in 0..<keys.count {
      let entry = keys.entry(at: place)
      store.set(entry.key, entry.value)
    }
    return store
  }

  @Test("Each key maps to its index and value")
  func places() {
    for place in 0..<Self.keys.count {
      let entry = Self.keys.entry(at: place)
      #expect(Self.keys.place(of: entry.key) == place && Self.keys.value(of: entry.key) == entry.value)
      #expect(Self.keys.length(of: entry.key) == entry.value.count)
    }
    #expect(Self.keys.place(of: Key("user40")) == nil && !Self.keys.contains(Key("count007")))
  }

  static func draw(_ random: inout RandomSource) -> Operation {
    func number(_ bound: UInt64) -> UInt64 { random.next(below: bound) }
    let key = number(5) == 0 ? Key("count\(number(7))") : Key("user\(number(45))")
    switch number(10) {
    case 0: return .get(key)
    case 1: return .put(key, Array("\(number(1_000))".utf8))
    case 2, 3: return .delete(key)
    case 4: return .increment(key, by: 2)
    case 5: return .append(key, [1, 2])
    case 6: return .exchange(key, [3], PutCondition.allCases[Int(number(3))])
    case 7: return .length(key)
    case 8: return .countPresent(NonEmpty([key, Key("user1"), Key("user2")])!)
    default: return .deleteMany(NonEmpty([key, Key("user\(number(45))")])!)
    }
  }

  @Test(
    "Preloaded keys behave like written ones, also after a snapshot",
    arguments: 1...20 as ClosedRange<UInt64>)
  func sameAnswers(seed: UInt64) throws {
    var random = RandomSource(seed: seed)
    var (plain, prepared) = (Self.written(), Store(prepared: Self.keys))
    for index in 1...300 {
      let command = Command(
        client: ClientID(1), sequence: SequenceNumber(UInt64(index)), operation: Self.draw(&random))
      let expected = plain.apply(command, at: LogIndex(UInt64(index)))
      #expect(prepared.apply(command, at: LogIndex(UInt64(index))) == expected, "\(command)")
      #expect(prepared.keyCount == plain.keyCount)
      guard index % 60 == 0 else { continue }
      var restorer = SnapshotRestorer(prepared: Self.keys)
      for chunk in prepared.snapshot(chunkBytes: 50) { try restorer.consume(chunk) }
      let restored = try restorer.finish()
      #expect(restored.digest == prepared.digest && restored.keyCount == prepared.keyCount)
      prepared = restored
    }
    #expect(prepared.sortedContents.map(\.key) == plain.sortedContents.map(\.key))
    #expect(prepared.sortedContents.map(\.value) == plain.sortedContents.map(\.value))
  }

  @Test("Different changes give different digests")
  func digests() {
    var digests: Set<UInt64> = [Store(prepared: Self.keys).digest]
    for operation in [
      Operation.delete(Key("user1")), .delete(Key("user2")), .put(Key("user1"), []), .get(Key("user1")),
    ] {
      var store = Store(prepared: Self.keys)
      _ = store.execute(operation)
      digests.insert(store.digest)
    }
    #expect(digests.count == 4)
    // Deleting a key and rewriting its value gives the same digest as only rewriting it.
    var store = Store(prepared: Self.keys)
    _ = store.execute(.delete(Key("user1")))
    let value = Self.keys.value(of: Key("user1")) ?? []
    _ = store.execute(.put(Key("user1"), value))
    var other = Store(prepared: Self.keys)
    _ = other.execute(.put(Key("user1"), value))
    #expect(store.digest == other.digest)
  }

  @Test("A million keys with 1 KiB values use no memory until they are changed")
  func manyKeys() {
    let keys = PreparedKeys([.init(prefix: "user", numbers: 0..<1_000_000, content: .text(1_024...1_024))])
    var store = Store(prepared: keys)
    #expect(store.keyCount == 1_000_000 && store.read(Key("user999999"))?.count == 1_024)
    _ = store.execute(.delete(Key("user5")))
    _ = store.execute(.put(Key("user6"), [1]))
    #expect(store.keyCount == 999_999 && store.writtenKeyCount == 1)
    #expect(store.snapshot().reduce(0) { $0 + $1.count } < 200)
  }

  @Test("Groups partition them by the routing, and a key that moves between groups exists only once")
  func shares() {
    let groups = [GroupID(0), GroupID(1)]
    let (old, all) = (KeyRouter(groups: groups), KeyRouter(groups: groups + [GroupID(2)], version: RoutingVersion(1)))
    let shares = groups.map { Self.keys.share(of: $0, by: old) }
    #expect(shares.reduce(0) { $0 + $1.count } == Self.keys.count && shares.allSatisfy { $0.count > 5 })
    for (group, share) in zip(groups, shares) {
      var store = Store(prepared: share)
      #expect(store.sortedContents.allSatisfy { old.group(of: $0.key) == group })
      #expect(store.apply(.reroute(group, from: old, to: all), at: LogIndex(1)) == .done)
      let staying = store.sortedContents
      #expect(staying.count == store.keyCount && staying.allSatisfy { all.group(of: $0.key) == group })
      guard case .part(let part) = store.part(0, for: GroupID(2), by: all.version) else {
        Issue.record("keys are set aside")
        continue
      }
      #expect(part.keyCount + staying.count == share.count)
      #expect(part.entries.allSatisfy { Self.keys.value(of: $0.key) == $0.value })
    }
  }
}
