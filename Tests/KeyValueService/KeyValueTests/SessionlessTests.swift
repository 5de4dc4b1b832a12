import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Commands without a session")
struct SessionlessTests {
  @Test(
    "are executed each time they are committed, and leave no session state", arguments: TableKind.available)
  func everyTime(in kind: TableKind) {
    var test = TestStore(StoreLimits(sessions: 1), in: kind)
    test.apply(1, 5, .put(Key("k"), []))
    test.apply(2, 9, .put(Key("k"), []))
    // A session has expired, so a low sequence number from an unknown client would be rejected.
    #expect(test.store.expiryWatermark == SequenceNumber(5))
    for expected in 1...3 as ClosedRange<Int64> {
      #expect(test.apply(0, 0, .increment(Key("n"), by: 1)) == .executed(.incremented(expected)))
      #expect(test.store.recall(.sessionless, SequenceNumber(0)) == nil)
    }
    #expect(test.store.sessionCount == 1 && test.store.expiryWatermark == SequenceNumber(5))
    #expect(test.store.recall(ClientID(2), SequenceNumber(9)) == .repeated(.stored))
  }

  @Test("leave the same state as commands with one, except for the sessions", arguments: TableKind.available)
  func state(in kind: TableKind) throws {
    var random = RandomSource(seed: 3)
    var (with, without) = (TestStore(in: kind), TestStore(in: kind))
    for _ in 0..<500 {
      let operation = random.operation(keys: 10)
      #expect(with.run(operation) == without.apply(0, 0, operation).result)
    }
    #expect(with.store.contentDigest == without.store.contentDigest && without.store.sessionCount == 0)
    var restorer = SnapshotRestorer(in: kind.source)
    for chunk in without.store.snapshot() { try restorer.consume(chunk) }
    #expect(try restorer.finish().digest == without.store.digest)
  }
}
