import Testing

@testable import Raft

/// A leader delegates a large snapshot to a follower, and sends it itself if that fails.
@Suite struct DelegationTests {
  private static let content = (0..<400).map { UInt8(truncatingIfNeeded: $0) }

  /// A group whose third member missed entries that the others have compacted.
  private func lagging() throws -> ElasticGroup {
    var elastic = ElasticGroup(voters: 3) { $0.snapshotChunkBytes = 10 }
    elastic.begin()
    elastic.isLost = { $0.to == n(2) }
    for number in 0..<10 { try elastic.propose("\(number)") }
    elastic.run(for: .milliseconds(200))
    for slot in 0...1 {
      elastic.group.snapshot(slot, bytes: Self.content)
      elastic.group[slot].setSnapshotSizes(SnapshotSizes(latest: Self.content.count, new: nil))
    }
    (elastic.isLost, elastic.seen) = ({ _ in false }, [])
    return elastic
  }

  /// The bytes of chunks that a node has sent.
  private func bytes(from slot: Int, in elastic: ElasticGroup) -> Int {
    elastic.seen.filter { $0.from == n(slot) }.reduce(0) { sum, envelope in
      switch envelope.message {
      case .installSnapshot(let chunk): sum + chunk.bytes.count
      case .feedSnapshot(let chunk): sum + chunk.bytes.count
      default: sum
      }
    }
  }

  private func expectCaughtUp(_ elastic: ElasticGroup) {
    #expect(elastic.group.members[2].staged == Self.content)
    #expect(elastic.group[2].appliedIndex == elastic.group[0].appliedIndex && elastic.group.violations == [])
  }

  @Test func theLeaderSendsOneChunk() throws {
    var elastic = try lagging()
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(bytes(from: 0, in: elastic) == 10 && bytes(from: 1, in: elastic) == Self.content.count)
    #expect(elastic.group[1].feeds.isEmpty)
  }

  @Test func aLeaderThatIsNearerSendsAll() throws {
    var elastic = try lagging()
    elastic.group[0].setLocalities([Locality(0), Locality(1), Locality(0)])
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(bytes(from: 1, in: elastic) == 0)
  }

  @Test(arguments: [0, 200]) func theLeaderTakesOverFromADelegateThatFallsSilent(atOffset limit: Int) throws {
    var elastic = try lagging()
    var isCut = limit == 0
    elastic.isLost = { envelope in
      if case .feedSnapshot(let chunk) = envelope.message, chunk.offset >= limit { isCut = true }
      return isCut && envelope.from == n(1) && envelope.to == n(2)
    }
    elastic.run(for: .seconds(12))
    expectCaughtUp(elastic)
    #expect(bytes(from: 0, in: elastic) >= Self.content.count)
  }

  @Test func theLeaderSeesTheProgress() throws {
    var elastic = try lagging()
    elastic.isLost = { if case .feedSnapshot(let chunk) = $0.message { chunk.offset >= 200 } else { false } }
    elastic.run(for: .seconds(1))
    let last = elastic.group[1].snapshot.last.index
    #expect(elastic.group[0].memberProgress(of: n(2))?.replication == .snapshot(last: last, received: 200))
  }

  @Test func aFormerDelegateThatLeadsSendsItsOwnSnapshot() throws {
    var elastic = try lagging()
    elastic.isLost = { if case .feedSnapshot(let chunk) = $0.message { chunk.offset >= 200 } else { false } }
    elastic.run(for: .seconds(1))
    // The member forgets its subscription, which the delegate keeps for a minute.
    elastic.group.restart(2)
    elastic.group.crash(0)
    elastic.run(for: .seconds(6))
    #expect(elastic.group.leaders == [1] && elastic.group.members[2].staged == Self.content)
    #expect(elastic.group[1].commitIndex == elastic.group[1].lastPosition.index)
  }

  @Test func afterADelegateFailsTheLeaderSendsASnapshotThatReachesItsLog() throws {
    var elastic = try lagging()
    var isCut = false
    elastic.isLost = { envelope in
      if case .feedSnapshot(let chunk) = envelope.message, chunk.offset >= 200 { isCut = true }
      return isCut && envelope.from == n(1) && envelope.to == n(2)
    }
    elastic.run(for: .milliseconds(500))
    let newest = try elastic.propose("a")
    elastic.run(for: .milliseconds(200))
    elastic.group.snapshot(0, bytes: Self.content)
    elastic.run(for: .seconds(20))
    expectCaughtUp(elastic)
    let installed = elastic.group.members[2].events.filter { if case .snapshotInstalled = $0 { true } else { false } }
    #expect(installed == [.snapshotInstalled(last: newest)])
  }

  @Test func aLateAckDoesNotCancelASnapshotThatIsSmallerThanTheLog() throws {
    var elastic = ElasticGroup(voters: 3) { ($0.snapshotChunkBytes, $0.maximumInflightBytes) = (10, 1_000) }
    elastic.begin()
    elastic.isLost = { $0.to == n(2) }
    for _ in 0..<40 { try elastic.propose(String(repeating: "x", count: 500)) }
    elastic.run(for: .seconds(3))
    for slot in 0...1 {
      elastic.group.snapshot(slot, keepingFrom: LogIndex(1), bytes: Self.content)
      elastic.group[slot].setSnapshotSizes(SnapshotSizes(latest: Self.content.count, new: nil))
    }
    elastic.isLost = { if case .feedSnapshot(let chunk) = $0.message { chunk.offset >= 200 } else { false } }
    elastic.run(for: .seconds(1))
    let before = try #require(elastic.group[0].memberProgress(of: n(2)))
    try #require(before.replication == .snapshot(last: elastic.group[0].snapshot.last.index, received: 200))
    let ack = accepted(elastic.group[0].term.rawValue, before.match.rawValue)
    elastic.group.deliver(Envelope(from: n(2), to: n(0), message: ack))
    #expect(elastic.group[0].memberProgress(of: n(2))?.replication == before.replication)
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(5))
    expectCaughtUp(elastic)
  }
}
