import Testing

@testable import Raft

@Suite struct StateFetcherTests {
  private static let snapshot = SnapshotDescription(last: at(50, 1), configuration: Configuration(voters: [n(1)]))

  private func chunk(_ offset: Int, _ count: Int = 10, of snapshot: SnapshotDescription = snapshot) -> InstallSnapshot {
    InstallSnapshot(
      term: Term(1), round: Round(1), snapshot: snapshot, offset: offset, bytes: [UInt8](repeating: 0, count: count),
      isLast: false)
  }

  private func sent(_ fetcher: inout StateFetcher) -> [Message] {
    var messages: [Message] = []
    while let decision = fetcher.nextDecision() {
      if case .send(let envelope) = decision { messages.append(envelope.message) }
    }
    return messages
  }

  private func requests(_ fetcher: inout StateFetcher) -> [FeedRequest] {
    sent(&fetcher).compactMap { if case .feedRequest(let request) = $0 { request } else { nil } }
  }

  @Test func chunksArePassedOnInOrderAndEarlyOnesAreBounded() {
    var (assembler, ordered) = (SnapshotAssembler<InstallSnapshot>(), ContiguousArray<InstallSnapshot>())
    for offset in [30, 10, 20, 10, 40, 0] { assembler.add(chunk(offset), limit: 30, to: &ordered) }
    #expect(ordered.map(\.offset) == [0, 10, 20, 30], "there was no room for the last")
    #expect(assembler.add(chunk(20), limit: 30, to: &ordered) == .duplicate)
    let older = SnapshotDescription(last: at(49, 1), configuration: Self.snapshot.configuration)
    #expect(assembler.add(chunk(10, of: older), limit: 30, to: &ordered) == .ofOlderSnapshot)
    for offset in (41..<2_000) + [40] { assembler.add(chunk(offset, 1), limit: .max, to: &ordered) }
    #expect(assembler.received == 41 + SnapshotAssembler<InstallSnapshot>.capacity)
  }

  @Test func aSilentDelegateIsAbandonedForTheLeadersChunks() {
    var (fetcher, state, ordered) = (
      StateFetcher(id: n(0)), ReplicationState.leading(), ContiguousArray<InstallSnapshot>()
    )
    var offer = chunk(0)
    offer.delegate = n(2)
    #expect(fetcher.receive(offer, from: n(1), state, into: &ordered) == nil)
    #expect(fetcher.violation != nil)
    for _ in 1...4 {
      state.wait(state.settings.heartbeatInterval)
      fetcher.superviseSnapshot(state)
    }
    #expect(sent(&fetcher).map(\.kind) == Array(repeating: .feedRequest, count: 4) + [.feedCancel])
    #expect(fetcher.receive(offer, from: n(1), state, into: &ordered) == 10)
    #expect(fetcher.violation == nil && ordered.count == 1)
  }

  @Test func aGapInABacklogStartsANewStreamAndANewTermEndsIt() throws {
    var (fetcher, state) = (StateFetcher(id: n(0)), ReplicationState.leading())
    fetcher.fetchBacklog(from: n(2), state)
    let stream = try #require(requests(&fetcher).first).stream
    let late = FeedEntries(
      stream: stream, term: Term(1), previous: at(7, 1), entries: [state.log[LogIndex(1)]], leader: n(1))
    #expect(fetcher.accepts(late, from: n(2), hasLeader: true, state) == false)
    state.wait(state.settings.heartbeatInterval)
    fetcher.fetchBacklog(from: n(2), state)
    #expect(requests(&fetcher).map { $0.stream > stream } == [true])
    fetcher.beginTerm()
    #expect(sent(&fetcher).map(\.kind) == [.feedCancel] && !fetcher.isFetching)
  }
}
