import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Reads that wait for an index") struct PendingReadsTests {
  private var reads = PendingReads<Query>(firstID: 1 << 40)

  /// Creates a batch of one read, identified by `number`.
  private mutating func ask(_ number: UInt64, weight: Int = 1) -> ReadID {
    reads.append(
      PendingReads.Waiting(
        address: ClientAddress(0), client: ClientID(1), sequence: SequenceNumber(number), query: .value(Key("k")),
        weight: weight))
    return reads.ask(at: .zero, deadline: .distantFuture)
  }

  private mutating func served(keys: Int = 1) -> [UInt64] {
    var numbers: [UInt64] = []
    while reads.mayHaveReady,
      let (count, verdict) = reads.endReadyBatch(applied: LogIndex(9), additionalKeys: { _ in keys - 1 })
    {
      let batch = (0..<count).map { _ in reads.removeFirst().sequence.rawValue }
      if verdict == .served { numbers += batch }
    }
    return numbers
  }

  @Test mutating func anIndexConfirmsItsOwnAndEarlierBatchesButNoLaterOne() {
    let ids = (1...4).map { ask($0) }
    reads.recordOutcome(ReadOutcome(id: ids[0], index: LogIndex(1)))
    #expect(served() == [1])
    // IDs of a batch that was already served, of one that was never requested, and of other incarnations.
    for id in [ids[0].rawValue, ids[3].rawValue + 1, 1, (2 << 40) + 1, .max] {
      reads.recordOutcome(ReadOutcome(id: ReadID(id), index: LogIndex(1)))
    }
    #expect(served() == [])
    reads.recordOutcome(ReadOutcome(id: ids[2], index: LogIndex(1)))
    #expect(served() == [2, 3])
  }

  @Test(arguments: [(1, [[1, 2], [3]]), (5, [[1], [], [2], [], [], [3], [], []])] as [(Int, [[UInt64]])])
  mutating func aTurnServesBundlesAtTheRateOfTheirReads(weight: Int, expected: [[UInt64]]) {
    reads = PendingReads<Query>(firstID: 1, readsPerTurn: 2)
    let ids = (1...3).map { ask($0, weight: weight) }
    reads.recordOutcome(ReadOutcome(id: ids[2], index: LogIndex(1)))
    var (turns, bundled) = ([served()], 0)
    while reads.budget.renew(counting: &bundled) { turns.append(served()) }
    #expect(turns == expected && bundled == 3 * (weight - 1))
  }

  @Test mutating func onlyReadsThatWaitedForTheCPUAreShed() {
    let ids = (1...3).map { ask($0) }
    reads.recordOutcome(ReadOutcome(id: ids[0], index: LogIndex(9)))
    reads.recordOutcome(ReadOutcome(id: ids[1], index: LogIndex(10)))
    _ = reads.expire(at: .distantFuture, applied: LogIndex(9))
    let verdicts = ids.map { _ in reads.endReadyBatch(applied: LogIndex(9), additionalKeys: { _ in 0 })?.verdict }
    #expect(verdicts == [.shed, .refused, .refused])
  }

  @Test mutating func aScanCountsForEachOfItsKeys() {
    reads = PendingReads<Query>(firstID: 1, readsPerTurn: 100)
    let ids = (1...3).map { ask($0) }
    reads.recordOutcome(ReadOutcome(id: ids[2], index: LogIndex(1)))
    #expect(served(keys: 50) == [1, 2])
  }

  @Test(arguments: [(LogIndex(1), [2, 3, 2]), (nil, [0])] as [(LogIndex?, [Int])])
  mutating func aBundleFillsTheTurnsOfItsReadsUnlessItIsRejected(index: LogIndex?, expected: [Int]) {
    reads = PendingReads<Query>(firstID: 1, readsPerTurn: 3)
    reads.recordOutcome(ReadOutcome(id: ask(1, weight: 8), index: index))
    #expect(reads.endReadyBatch(applied: LogIndex(1), additionalKeys: { _ in 0 })?.count == 1)
    var turns = [0]
    while reads.budget.renew(counting: &turns[turns.count - 1]) { turns.append(0) }
    #expect(turns == expected)
  }
}
