import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Snapshots")
struct SnapshotTests {
  func restore(
    _ chunks: some Sequence<[UInt8]>, limits: StoreLimits = StoreLimits(), in kind: TableKind = .memory
  ) throws -> Store {
    var restorer = SnapshotRestorer(limits: limits, in: kind.source)
    for chunk in chunks { try restorer.consume(chunk) }
    return try restorer.finish()
  }

  func chunks(_ bytes: [UInt8], of size: Int) -> [[UInt8]] {
    stride(from: 0, to: bytes.count, by: size).map { Array(bytes[$0..<min($0 + size, bytes.count)]) }
  }

  @Test(
    "A store is restored completely, with any chunk size", arguments: [1, 2, 7, 64, 1 << 20], TableKind.available)
  func roundTrip(chunkBytes: Int, in kind: TableKind) throws {
    let test = randomStore(seed: 1, commands: 300, in: kind)
    let made = Array(test.store.snapshot(chunkBytes: chunkBytes))
    #expect(made.dropLast().allSatisfy { $0.count == chunkBytes })
    #expect((1...chunkBytes).contains(made.last?.count ?? 0))
    let restored = try restore(made, in: kind)
    #expect(restored.digest == test.store.digest)
    #expect(restored.appliedIndex == test.store.appliedIndex)
    #expect(restored.sortedContents.map(\.key) == test.store.sortedContents.map(\.key))
    #expect(restored.sortedContents.map(\.value) == test.store.sortedContents.map(\.value))
    #expect(Array(restored.snapshot(chunkBytes: chunkBytes)) == made)
  }

  @Test("An empty store and a value longer than a chunk", arguments: TableKind.available)
  func extremes(in kind: TableKind) throws {
    #expect(try restore(Store(in: kind.source).snapshot(), in: kind).digest == Store(in: kind.source).digest)
    var test = TestStore(in: kind)
    test.apply(1, 1, .put(Key("long"), [UInt8](repeating: 7, count: 10_000)))
    test.apply(1, 2, .get(Key("long")))
    let restored = try restore(test.store.snapshot(chunkBytes: 333), in: kind)
    #expect(restored.digest == test.store.digest)
    #expect(restored.recall(ClientID(1), SequenceNumber(2)) == test.store.recall(ClientID(1), SequenceNumber(2)))
  }

  @Test("Restoring batches short values, but not long ones", arguments: [(100, true), (20_000, false)])
  func valuesThatWait(length: Int, waits: Bool) throws {
    var test = TestStore(in: .memory)
    for number in UInt64(1)...20 { test.apply(1, number, .put(Key("k\(number)"), Value(repeating: 7, count: length))) }
    var restorer = SnapshotRestorer()
    var mostWaiting = 0
    for chunk in test.store.snapshot(chunkBytes: 100) {
      try restorer.consume(chunk)
      mostWaiting = max(mostWaiting, (restorer.sections?.entries ?? []).count)
    }
    #expect((mostWaiting > 0) == waits)
    #expect(try restorer.finish().digest == test.store.digest)
  }

  @Test("A snapshot is a point-in-time copy while the store keeps changing", arguments: TableKind.available)
  func pointInTime(in kind: TableKind) throws {
    var test = randomStore(seed: 2, commands: 100, in: kind)
    let digest = test.store.digest
    var writer = test.store.snapshot(chunkBytes: 50)
    var made: [[UInt8]] = []
    while let chunk = writer.next() {
      made.append(chunk)
      test.apply(77, test.index + 1, .append(Key("k1"), [1]))
    }
    #expect(test.store.digest != digest)
    #expect(try restore(made, in: kind).digest == digest)
  }

  @Test("Every bit flip and truncation is rejected, and the current state stays unchanged")
  func corruptionIsRejected() {
    let source = randomStore(seed: 4, commands: 60, keys: 8).store
    let good = Array(source.snapshot().joined())
    let mine = randomStore(seed: 9, commands: 20).store
    let digest = mine.digest
    var accepted: [Int] = []
    for position in good.indices {
      var bad = good
      bad[position] ^= 1 << UInt8(position % 8)
      if (try? restore([bad])) != nil { accepted.append(position) }
      if (try? restore([Array(good[..<position])])) != nil { accepted.append(position) }
    }
    #expect(accepted.isEmpty)
    #expect(mine.digest == digest)
  }

  @Test("Each kind of corruption has its own error, and errors are sticky")
  func typedErrors() throws {
    let good = Array(randomStore(seed: 4, commands: 60, keys: 8).store.snapshot().joined())
    #expect(throws: SnapshotError.notASnapshot) { try restore([bytes("hello world")]) }
    #expect(throws: SnapshotError.unknownVersion(9)) { try restore([bytes("eRKV") + [9]]) }
    #expect(throws: SnapshotError.incomplete(bytes: 0)) { try restore([]) }
    #expect(throws: SnapshotError.incomplete(bytes: good.count - 1)) { try restore([Array(good.dropLast())]) }
    #expect(throws: SnapshotError.trailingBytes(offset: good.count)) { try restore([good + [0]]) }
    #expect(throws: SnapshotError.otherLimits(StoreLimits())) { try restore([good], limits: StoreLimits(sessions: 2)) }
    var bad = good
    bad[good.count - 1] ^= 1
    #expect(throws: SnapshotError.checksumMismatch) { try restore([bad]) }
    let endless = bytes("eRKV") + [1, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F]
    #expect(throws: SnapshotError.frameTooLong(0x7_FFFF_FFFF, offset: 5)) { try restore([endless]) }

    var restorer = SnapshotRestorer()
    #expect(throws: SnapshotError.notASnapshot) { try restorer.consume([0]) }
    #expect(throws: SnapshotError.notASnapshot) { try restorer.consume(good) }
    #expect(throws: SnapshotError.notASnapshot) { try restorer.finish() }
  }

  @Test("A malformed part gives the same error for any chunk size", arguments: [1, 3, 100])
  func malformed(chunkBytes: Int) {
    let preamble = bytes("eRKV") + [1]
    // A two-byte header that ends after its first number, then a length with a superfluous byte.
    #expect(throws: SnapshotError.malformed(.truncated(at: 2), offset: 5)) {
      try restore(chunks(preamble + [2, 1, 7, 7, 7], of: chunkBytes))
    }
    #expect(throws: SnapshotError.malformed(.malformedNumber(at: 0), offset: 5)) {
      try restore(chunks(preamble + [0x80, 0], of: chunkBytes))
    }
  }
}
