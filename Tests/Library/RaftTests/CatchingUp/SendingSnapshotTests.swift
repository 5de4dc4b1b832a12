import Testing

@testable import Raft

/// Snapshot transfers while the group keeps committing.
@Suite struct SendingSnapshotTests {
  private static let content = (0..<400).map { UInt8(truncatingIfNeeded: $0) }

  /// A group whose third member missed ten entries that the leader no longer has, and can be reached again.
  private func lagging() throws -> TestGroup {
    var group = TestGroup(voters: 3) { $0.snapshotChunkBytes = 10 }
    group.elect(0)
    group.isLost = { $0.to == n(2) }
    for number in 0..<10 {
      _ = try group.propose(0, [UInt8(number)])
      group.deliverAll()
    }
    group.snapshot(0, bytes: Self.content)
    group.isLost = { _ in false }
    return group
  }

  /// Whether a message is a chunk for the third member.
  private func isChunk(_ envelope: Envelope) -> Bool {
    if case .installSnapshot = envelope.message { envelope.to == n(2) } else { false }
  }

  /// Makes the leader start the snapshot transfer, and intercepts its first chunks.
  private func begin(_ group: inout TestGroup) -> [Envelope] {
    var chunks: [Envelope] = []
    for _ in 0..<10 where chunks.isEmpty {
      group.timeOut(0)
      while !group.mailbox.isEmpty, chunks.isEmpty {
        group.deliver(group.mailbox.removeFirst())
        chunks = group.intercept(isChunk)
      }
    }
    return chunks
  }

  @Test func aMemberThatAnswersButMakesNoProgressKeepsNoOtherWaiting() throws {
    var group = TestGroup(voters: 5) { ($0.snapshotChunkBytes, $0.maximumConcurrentTransfers) = (10, 1) }
    group.elect(0)
    group.isLost = { $0.to == n(3) || $0.to == n(4) }
    for number in 0..<10 {
      _ = try group.propose(0, [UInt8(number)])
      group.deliverAll()
    }
    group.snapshot(0, bytes: Self.content)
    // The fourth member is back first, and takes the only transfer.
    for isOtherBack in [false, true] {
      group.isLost = { envelope in
        if case .installSnapshot = envelope.message, envelope.to == n(3) { return true }
        return envelope.to == n(4) && !isOtherBack
      }
      let end = group.now + .seconds(10)
      while group.now < end {
        group.timeOut(0)
        group.deliverAll()
      }
    }
    #expect(group[4].appliedIndex == group[0].appliedIndex && group[3].appliedIndex < group[0].appliedIndex)
  }

  @Test func severalChunksAreInFlightAtOnce() throws {
    var group = try lagging()
    let first = begin(&group)
    #expect(first.count == 2)
    for chunk in first { group.deliver(chunk) }
    while !group.mailbox.contains(where: isChunk) { group.deliver(group.mailbox.removeFirst()) }
    group.deliverAll()
    #expect(group.members[2].staged == Self.content && group[2].appliedIndex == group[0].appliedIndex)
    #expect(group.violations.isEmpty, "\(group.violations)")
  }

  @Test func lostDuplicatedAndReorderedChunksAreHarmless() throws {
    for seed in 0..<30 as Range<UInt64> {
      var random = RandomSource(seed: seed)
      var group = try lagging()
      let end = group.now + .seconds(120)
      while group[2].snapshot.last != group[0].snapshot.last, group.now < end {
        group.timeOut(0)
        while !group.mailbox.isEmpty {
          let envelope = group.mailbox.remove(at: Int(random.next(below: UInt64(group.mailbox.count))))
          switch random.next(below: 20) {
          case 0: break
          case 1:
            group.deliver(envelope)
            group.deliver(envelope)
          default: group.deliver(envelope)
          }
        }
      }
      let isThere = group[2].snapshot.last == group[0].snapshot.last
      #expect(isThere && group.members[2].staged == Self.content, "seed \(seed)")
      #expect(group.violations.isEmpty, "seed \(seed): \(group.violations)")
    }
  }

  @Test func aNewerSnapshotDoesNotRestartATransferThatMakesProgress() throws {
    var group = try lagging()
    var chunks = begin(&group)
    let first = group[0].snapshot.last
    var index = first.index
    while !chunks.isEmpty, index < first.index + 8 {
      // Each round trip the group commits something, and the leader takes a snapshot of it.
      _ = try group.propose(0, bytes("more"))
      while !group.mailbox.isEmpty { group.deliver(group.mailbox.removeFirst()) }
      group.snapshot(0, keepingFrom: first.index.next, bytes: [1])
      index = group[0].snapshot.last.index
      #expect(group[0].isSending(snapshotAt: first.index))
      group.now = group.now + .milliseconds(400)
      for chunk in chunks { group.deliver(chunk) }
      chunks = []
      while !group.mailbox.isEmpty {
        let envelope = group.mailbox.removeFirst()
        if isChunk(envelope) { chunks.append(envelope) } else { group.deliver(envelope) }
      }
    }
    for chunk in chunks { group.deliver(chunk) }
    group.run(for: .seconds(2))
    #expect(group.members[2].staged == Self.content)
    #expect(group[2].snapshot.last == first && group[2].appliedIndex == group[0].appliedIndex)
    let started = group.members[0].events.filter { if case .snapshotStarted = $0 { true } else { false } }
    #expect(started.count == 1)
    #expect(!group[0].isSending(snapshotAt: first.index))
  }

  @Test func theLogAfterASnapshotIsRetainedUpToALimit() throws {
    var group = try lagging()
    _ = begin(&group)
    let last = group[0].snapshot.last.index
    for _ in 0..<10 { _ = try group.propose(0, [UInt8](repeating: 0, count: 84)) }
    while !group.mailbox.isEmpty { group.deliver(group.mailbox.removeFirst()) }
    let end = group[0].appliedIndex
    #expect(end == last + 10)
    func needed(_ maximumBytes: Int, snapshotBytes: Int = 0) -> LogIndex {
      group[0].firstIndexNeeded(behind: end, maximumBytes: maximumBytes, snapshotBytes: snapshotBytes)
    }
    #expect(needed(1_000) == last.next)
    #expect(needed(999) == end.next, "a part of it is of no use")
    // The member goes silent: the log is retained for it only up to the size of the snapshot.
    group.isLost = { $0.from == n(2) || $0.to == n(2) }
    group.run(for: .seconds(5))
    #expect(needed(1_000) == end.next)
    #expect(needed(1_000, snapshotBytes: 1_000) == last.next)
    #expect(needed(999, snapshotBytes: 1_000) == end.next)
  }

  @Test func aLaggingMemberIsReportedWheneverItsLagDoubles() throws {
    var group = TestGroup(voters: 3) { $0.promotionLag = 4 }
    group.elect(0)
    group.run(for: .seconds(1))
    group.isLost = { $0.to == n(2) }
    for _ in 0..<40 {
      _ = try group.propose(0, [1])
      group.run(for: .milliseconds(150))
    }
    let told = group.members[0].lags
    #expect(told.allSatisfy { $0.member == n(2) })
    #expect(told.map(\.behind) == [8, 16, 32])
    group.isLost = { _ in false }
    group.run(for: .seconds(3))
    let last = try #require(group.members[0].lags.last)
    #expect(group.members[0].lags.count == 4)
    #expect(last.behind == 0 && last.replication == .replicating)
  }
}
