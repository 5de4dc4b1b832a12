import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Tables") struct TableTests {
  @Test(
    "All storage engines give the same results, digests and snapshots",
    arguments: 1...6 as ClosedRange<UInt64>)
  func agreement(seed: UInt64) throws {
    var random = RandomSource(seed: seed)
    let limits = StoreLimits(sessions: 5, keyBytes: 8, valueBytes: 40)
    var stores = TableKind.available.map { TestStore(limits, in: $0) }
    for step in 1...600 as ClosedRange<UInt64> {
      let (client, operation) = (1 + random.next(below: 8), random.operation(keys: 30))
      let outcomes = stores.indices.map { stores[$0].apply(client, step, operation) }
      #expect(outcomes.allSatisfy { $0 == outcomes[0] })
      #expect(stores.allSatisfy { $0.store.digest == stores[0].store.digest })
      guard step % 150 == 0 else { continue }
      let snapshots = stores.map { Array($0.store.snapshot(chunkBytes: 777)) }
      #expect(snapshots.allSatisfy { $0 == snapshots[0] })
      // Each engine continues from another engine's snapshot.
      for (place, kind) in TableKind.available.enumerated() {
        var restorer = SnapshotRestorer(limits: limits, in: kind.source)
        for chunk in snapshots[(place + 1) % snapshots.count] { try restorer.consume(chunk) }
        stores[place].store = try restorer.finish()
      }
    }
  }

  @Test("Keys and values are arbitrary bytes, and may be empty", arguments: TableKind.available)
  func anyBytes(in kind: TableKind) {
    var test = TestStore(in: kind)
    let keys = [[], [0], [0, 0], [0, 255], [1], [255], [255, 255]].map { Key($0 as [UInt8]) }
    let values: [Value] = [[], [0], [0, 0, 0], Array(0...255), [UInt8](repeating: 0, count: 1 << 20)]
    for value in values {
      for key in keys { #expect(test.run(.put(key, value)) == .stored) }
      #expect(
        keys.allSatisfy { test.store.read($0) == value && test.store.answer(.length($0)) == .length(value.count) })
    }
    #expect(test.store.sortedContents.map(\.key) == keys && test.store.keyCount == keys.count)
    #expect(test.run(.append(keys[1], [7])) == .appended(length: 1 << 20 + 1))
    #expect(test.run(.deleteMany(NonEmpty(keys)!)) == .removed(keys.count))
    #expect(test.store.keyCount == 0 && test.store.contentDigest == Store().contentDigest)
  }

  @Test("Two copies are independent, whichever is written to first", arguments: TableKind.available)
  func copies(in kind: TableKind) throws {
    var first = randomStore(seed: 3, commands: 200, in: kind)
    let untouched = first
    let digest = first.store.digest
    let contents = first.store.sortedContents.map(\.value)
    first.apply(1, 1_000, .put(Key("k1"), bytes("first")))
    var second = untouched
    second.apply(1, 1_000, .put(Key("k1"), bytes("second")))
    first.apply(1, 1_001, .put(Key("k2"), bytes("first")))
    second.apply(1, 1_001, .delete(Key("k2")))
    #expect(first.store.read(Key("k1")) == bytes("first") && first.store.read(Key("k2")) == bytes("first"))
    #expect(second.store.read(Key("k1")) == bytes("second") && second.store.read(Key("k2")) == nil)
    #expect(untouched.store.digest == digest && untouched.store.sortedContents.map(\.value) == contents)
    for store in [first, second, untouched].map(\.store) {
      var restorer = SnapshotRestorer()
      for chunk in store.snapshot() { try restorer.consume(chunk) }
      #expect(try restorer.finish().digest == store.digest)
    }
  }

  @Test("A copy is read on other threads while the store is written to", arguments: TableKind.available)
  func threads(in kind: TableKind) async throws {
    var test = randomStore(seed: 8, commands: 300, in: kind)
    let (copy, digest) = (test.store, test.store.digest)
    async let made = copy.snapshot(chunkBytes: 100).reduce(into: []) { $0 += $1 }
    for _ in 0..<500 { _ = test.run(.append(Key("k1"), [1])) }
    var restorer = SnapshotRestorer()
    try restorer.consume(await made)
    #expect(try restorer.finish().digest == digest)
  }

  @Test("A storage engine missing from the build is rejected by name")
  func missing() {
    guard !TableKind.available.contains(.rocksDB) else { return }
    #expect { try TableSource(.rocksDB, in: "") } throws: { "\($0)".contains("without the package trait RocksDB") }
  }
}
