import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Sessions: exactly once")
struct SessionTests {
  @Test("A retried command is executed once and gets the same result", arguments: TableKind.available)
  func trap59RetryIsNotExecutedTwice(in kind: TableKind) {
    var test = TestStore(in: kind)
    #expect(test.apply(1, 1, .increment(Key("n"), by: 1)) == .executed(.incremented(1)))
    #expect(test.apply(1, 1, .increment(Key("n"), by: 1)) == .repeated(.incremented(1)))
    #expect(test.apply(2, 1, .increment(Key("n"), by: 1)) == .executed(.incremented(2)))
    #expect(test.apply(1, 1, .increment(Key("n"), by: 1)) == .repeated(.incremented(1)))
    #expect(test.store.read(Key("n")) == bytes("2"))
  }

  @Test(
    "A command that arrives after a later one is never executed, and sequence numbers may be skipped",
    arguments: TableKind.available)
  func staleAndGaps(in kind: TableKind) {
    var test = TestStore(in: kind)
    #expect(test.apply(1, 7, .put(Key("k"), [7])) == .executed(.stored))
    #expect(test.apply(1, 6, .put(Key("k"), [6])) == .stale(last: SequenceNumber(7)))
    #expect(test.apply(1, 9, .put(Key("k"), [9])) == .executed(.stored))
    #expect(test.store.read(Key("k")) == [9])
  }

  @Test("Each log index is applied once", arguments: TableKind.available)
  func positionsRise(in kind: TableKind) {
    var store = Store(in: kind.source)
    #expect(store.apply(command(1, 1, .increment(Key("n"), by: 1)), at: LogIndex(5)).result == .incremented(1))
    for index in [4, 5] as [UInt64] {
      let outcome = store.apply(command(2, 1, .increment(Key("n"), by: 1)), at: LogIndex(index))
      #expect(outcome == .alreadyApplied(through: LogIndex(5)))
    }
    #expect(store.read(Key("n")) == bytes("1"))
  }

  @Test(
    "The table is bounded; the least recently used session expires and its commands are never executed again",
    arguments: TableKind.available)
  func boundAndExpiry(in kind: TableKind) {
    var test = TestStore(StoreLimits(sessions: 3), in: kind)
    for client in 1...3 as ClosedRange<UInt64> { test.apply(client, 5, .increment(Key("n"), by: 1)) }
    // The retry counts as a use, so client 2 is now the least recently used one.
    test.apply(1, 5, .increment(Key("n"), by: 1))
    #expect(test.apply(4, 6, .increment(Key("n"), by: 1)) == .executed(.incremented(4)))
    #expect(test.store.sessionCount == 3)
    let watermark = SequenceNumber(5)
    #expect(test.store.expiryWatermark == watermark)
    #expect(test.apply(2, 5, .increment(Key("n"), by: 1)) == .sessionExpired(above: watermark))
    #expect(test.apply(1, 5, .increment(Key("n"), by: 1)) == .repeated(.incremented(1)))
    // An unknown client below the watermark may have had a session before; one above it cannot have.
    #expect(test.apply(9, 1, .increment(Key("n"), by: 1)) == .sessionExpired(above: watermark))
    #expect(test.apply(2, 6, .increment(Key("n"), by: 1)) == .executed(.incremented(5)))
    #expect(test.store.read(Key("n")) == bytes("5"))
  }

  @Test("Recall returns what applying would, without executing", arguments: TableKind.available)
  func recall(in kind: TableKind) {
    var test = TestStore(StoreLimits(sessions: 1), in: kind)
    #expect(test.store.recall(ClientID(1), SequenceNumber(1)) == nil)
    test.apply(1, 3, .put(Key("k"), []))
    #expect(test.store.recall(ClientID(1), SequenceNumber(3)) == .repeated(.stored))
    #expect(test.store.recall(ClientID(1), SequenceNumber(2)) == .stale(last: SequenceNumber(3)))
    test.apply(2, 4, .put(Key("k"), []))
    #expect(test.store.recall(ClientID(1), SequenceNumber(3)) == .sessionExpired(above: SequenceNumber(3)))
  }

  @Test(
    "No sequence number is executed twice, despite retries and expired sessions",
    arguments: TableKind.available)
  func neverTwice(in kind: TableKind) {
    var random = RandomSource(seed: 11)
    var test = TestStore(StoreLimits(sessions: 4), in: kind)
    var executed: Set<[UInt64]> = []
    var repeats = 0
    for _ in 0..<4_000 {
      let (client, sequence) = (1 + random.next(below: 12), 1 + random.next(below: 400))
      switch test.apply(client, sequence, .increment(Key("n"), by: 1)) {
      case .executed: if !executed.insert([client, sequence]).inserted { repeats += 1 }
      default: break
      }
    }
    #expect(repeats == 0)
    #expect(test.store.read(Key("n")) == bytes("\(executed.count)"))
  }

  @Test(
    "Expiry depends only on the log: replicas agree, including one restored from a snapshot",
    arguments: TableKind.available)
  func expiryIsDeterministic(in kind: TableKind) throws {
    let limits = StoreLimits(sessions: 5)
    var first = TestStore(limits, in: kind)
    var second = TestStore(limits, in: kind)
    var random = RandomSource(seed: 3)
    for step in 1...600 as ClosedRange<UInt64> {
      let client = random.next(below: 9)
      let operation = random.operation(keys: 10)
      #expect(first.apply(client, step, operation) == second.apply(client, step, operation))
      if step % 100 == 0 {
        var restorer = SnapshotRestorer(limits: limits, in: kind.source)
        for chunk in second.store.snapshot(chunkBytes: 64) { try restorer.consume(chunk) }
        second.store = try restorer.finish()
      }
    }
    #expect(first.store.digest == second.store.digest)
  }
}
