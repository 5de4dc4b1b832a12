import Testing

@testable import Raft

@Suite struct CatchUpSchedulerTests {
  private let direct = Router()

  /// A group with a log of 4 MiB, of which learner 3 has one entry.
  private func lagging(localities: [UInt16]? = nil) -> (CatchUpScheduler, ReplicationState) {
    var (catchUps, state) = (
      CatchUpScheduler(), ReplicationState.leading(learners: 1, localities: localities, entries: 4_096)
    )
    state.place(3, at: 1)
    catchUps.begin(3)
    return (catchUps, state)
  }

  @Test func aBacklogIsPacedAndEndsInTheForeground() {
    var (catchUps, state) = lagging()
    var (sent, resumed) = ([Int](), false)
    for _ in 0..<10_000 where !resumed {
      var step = catchUps.advance(3, state, direct)
      while case .send(let entries, let previous, let bytes) = step {
        #expect(previous.index.next == state.progress[3].next)
        sent.append(entries.count)
        state.recordSent(to: 3, count: entries.count, bytes: bytes)
        step = catchUps.nextEntries(for: 3, state, direct)
      }
      resumed = step == .resume
      state.wait(.milliseconds(10))
      state.place(3, at: state.progress[3].next.previous - .zero)
    }
    #expect(resumed && !catchUps.isCatchingUp(3))
    #expect(sent.first == 2 && (4_095 - 64..<4_096).contains(sent.reduce(0, +)))
  }

  @Test func aVoterThatCommitsWaitForIsNotPaced() {
    var (catchUps, state) = lagging()
    state.place(2, at: 1)
    catchUps.begin(2)
    #expect(!catchUps.isNeededForQuorum(2, state))
    state.wait(.seconds(1), silent: [1])
    #expect(catchUps.isNeededForQuorum(2, state) && !catchUps.isNeededForQuorum(3, state))
    #expect(catchUps.advance(2, state, direct) == .resume)
  }

  @Test func aSnapshotWaitsForAFreeSlotAndIsOfferedWithItsDelegate() throws {
    for isLarge in [false, true] {
      var (catchUps, state) = lagging(localities: [0, 0, 1, 1])
      let snapshot = SnapshotDescription(last: at(4_000, 1), configuration: Configuration(voters: [n(0)]))
      state.log.compact(to: snapshot, keepingFrom: LogIndex(4_001))
      state.host.snapshotSizes = SnapshotSizes(latest: isLarge ? 1 << 30 : 1_000, new: nil)
      #expect(catchUps.advance(3, state, direct) == .startSnapshot)
      // A delegated snapshot takes none of the leader's slots.
      #expect(catchUps.admitSnapshot(for: 3, besides: 2, state) == isLarge)
      if !isLarge { #expect(catchUps.admitSnapshot(for: 3, besides: 1, state) == true) }
      #expect(catchUps.violation(state) != nil)
      state.progress[3].becomeSnapshot()
      #expect(catchUps.violation(state) == nil && catchUps.firstNeeded(state) == LogIndex(4_001))
      guard case .read(let request) = catchUps.nextChunk(for: 3, state) else { return #expect(Bool(false), "no chunk") }
      let chunk = catchUps.message(for: request, bytes: [1], isLast: false, state)
      #expect(try #require(chunk).delegate == (isLarge ? n(2) : nil))
    }
  }

  @Test func aRelayedMemberFetchesItsBacklogAtItsSiteUntilTheDelegateStalls() {
    var (catchUps, state) = lagging(localities: [0, 0, 1, 1])
    var router = Router()
    let secretary = Enlistment(
      incarnation: Incarnation(1), locality: Locality(1), capacity: 8, isRetiring: false, feed: nil)
    router.enlist(n(100), secretary, state)
    // The first turn chooses the log over a snapshot.
    _ = catchUps.advance(3, state, router)
    #expect(catchUps.advance(3, state, router) == .announceDelegate)
    #expect(catchUps.backlogSource(of: 3) == n(2))
    for isRetried in [true, false] {
      state.wait(state.settings.timeouts.backlogDelivery + .milliseconds(1))
      #expect((catchUps.advance(3, state, router) == .announceDelegate) == isRetried)
    }
    #expect(catchUps.backlogSource(of: 3) == nil)
  }

  /// A site at which only member 2 has the log, and learners 3 to 5 have so many entries.
  private struct Site {
    var catchUps = CatchUpScheduler()
    var state = ReplicationState.leading(learners: 3, localities: [0, 0, 1, 1, 1, 1], entries: 8_192)
    var router = Router()
    var sources: [Int?] { (3...5).map { catchUps.backlogSource(of: $0)?.slot } }

    init(entries: [Int] = [1, 1, 1]) {
      let secretary = Enlistment(
        incarnation: Incarnation(1), locality: Locality(1), capacity: 8, isRetiring: false, feed: nil)
      router.enlist(n(100), secretary, state)
      for slot in 3...5 { catchUps.begin(slot) }
      for _ in 0..<3 { advance(to: entries) }
    }

    mutating func advance(to entries: [Int]) {
      for (slot, count) in zip(3...5, entries) { state.place(slot, at: count) }
      for slot in 3...5 { _ = catchUps.advance(slot, state, router) }
      #expect(catchUps.violation(state) == nil)
    }
  }

  @Test func membersThatLagTogetherFormAChain() {
    #expect(Site().sources == [2, 3, 4])
    #expect(Site(entries: [1, 6_000, 6_000]).sources == [2, 2, 4])
  }

  @Test(
    "A member leaves a source that withholds entries or never replies, but waits for one that is still fetching them",
    arguments: [
      (before: [1, 1, 1], after: [1, 1, 1], isLive: true, sources: [2, 3, 4]),
      (before: [1, 3_000, 3_000], after: [1_000, 3_000, 3_000], isLive: true, sources: [2, 3, 4]),
      (before: [1, 1, 1], after: [100, 1, 1], isLive: true, sources: [2, 2, 4]),
      (before: [1, 1, 1], after: [1, 1, 1], isLive: false, sources: [2, 2, 3]),
    ])
  func aChainBreaksOnlyAtAFailedLink(before: [Int], after: [Int], isLive: Bool, sources: [Int]) {
    var site = Site(entries: before)
    var response = HeartbeatResponse(term: site.state.term, round: site.state.round.next)
    response.fetch = isLive ? .live : .catchingUp
    for slot in 4...5 { site.catchUps.record(response, of: slot) }
    site.state.wait(site.state.settings.timeouts.backlogDelivery + .milliseconds(1))
    site.advance(to: after)
    #expect(site.sources == sources)
  }

  @Test func aMemberLeavesItsChainForADelegateThatHasBecomeFree() {
    var site = Site()
    site.catchUps.forget(3)
    site.state.wait(site.state.settings.timeouts.backlogGain)
    site.advance(to: [8_192, 100, 100])
    #expect(site.sources == [nil, 3, 2])
  }

  @Test(arguments: [(gain: 200, sources: [2, 3, 4]), (gain: 10, sources: [2, 2, 4])])
  func aChainLeavesAMemberThatLosesGround(gain: Int, sources: [Int]) {
    var site = Site()
    for step in 1...4 {
      site.state.wait(site.state.settings.timeouts.backlogGain / 4)
      for _ in 0..<100 { site.state.log.append(site.state.log[LogIndex(1)]) }
      site.state.place(2, at: 8_192 + 100 * step)
      site.advance(to: [gain * step, gain * step, gain * step])
    }
    #expect(site.sources == sources)
  }
}
