import Testing

@testable import Raft

@Suite struct ReadQueueTests {
  private func confirmed(_ queue: inout ReadQueue, by round: UInt64) -> [UInt64: UInt64] {
    var indices: [UInt64: UInt64] = [:]
    while let read = queue.removeRead(confirmedBy: Round(round)) { indices[read.id.rawValue] = read.index.rawValue }
    return indices
  }

  @Test func aReadNeedsARoundThatStartedAfterIt() {
    var queue = ReadQueue(isOpen: true)
    queue.append(ReadID(1), from: n(0), index: LogIndex(5))
    queue.recordRound(Round(7))
    queue.append(ReadID(2), from: n(1), index: LogIndex(6))
    #expect(confirmed(&queue, by: 6) == [:])
    #expect(confirmed(&queue, by: 7) == [1: 5])
    #expect(confirmed(&queue, by: 99) == [:])
    queue.recordRound(Round(8))
    #expect(confirmed(&queue, by: 8) == [2: 6])
  }

  @Test func readsBeforeTheFirstCommitGetItsIndexAndALaterRound() {
    var queue = ReadQueue()
    queue.append(ReadID(1), from: n(0), index: LogIndex(2))
    queue.scheduleRound(interval: .zero, at: .zero)
    queue.recordRound(Round(1))
    #expect(queue.deadline == .distantFuture && !queue.hasRoundInFlight)
    queue.open(at: LogIndex(9))
    #expect(queue.violation(latest: Round(1)) == "a read without a round or a timer")
    queue.recordRound(Round(2))
    #expect(queue.violation(latest: Round(2)) == nil && queue.violation(latest: Round(1)) != nil)
    #expect(confirmed(&queue, by: 2) == [1: 9])
  }

  @Test func readsWithinTheIntervalShareARound() {
    var (queue, starts) = (ReadQueue(isOpen: true), [Int64]())
    for time: Int64 in 0..<25 {
      let now = Instant.zero + .milliseconds(time)
      queue.append(ReadID(UInt64(time)), from: n(0), index: LogIndex(1))
      queue.scheduleRound(interval: .milliseconds(10), at: now)
      guard queue.startsRound(at: now) else { continue }
      starts.append(time)
      queue.recordRound(Round(UInt64(starts.count)))
    }
    #expect(starts == [0, 10, 20])
    #expect(confirmed(&queue, by: 2).count == 11)
  }

  @Test func aLeaseEndsWithThePromiseThatCompletesItsQuorum() {
    let state = ReplicationState.leading(voters: 5) { $0.readConfirmation = .lease(clockDriftPartsPerMillion: 0) }
    var lease = LeaderLease()
    lease.recordPromise(of: 1, until: .zero + .seconds(9))
    #expect(lease.expiry(state) < .zero)
    for (slot, end) in [(2, 3), (3, 2), (2, 1)] { lease.recordPromise(of: slot, until: .zero + .seconds(Int64(end))) }
    #expect(lease.expiry(state) == .zero + .seconds(3))
  }
}
