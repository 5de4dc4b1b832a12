import Testing

@testable import Raft

@Suite struct RouterTests {
  private static func enlistment(_ incarnation: UInt64 = 1, isRetiring: Bool = false) -> Enlistment {
    Enlistment(
      incarnation: Incarnation(incarnation), locality: Locality(1), capacity: 8, isRetiring: isRetiring, feed: nil)
  }

  /// The events and the new relays of the members that moved.
  private func drain(_ router: inout Router, _ state: ReplicationState) -> (events: [Event], moves: [Int: Int?]) {
    var (events, moves) = ([Event](), [Int: Int?]())
    while let decision = router.nextDecision() {
      switch decision {
      case .report(let event): events.append(event)
      case .move(let moved): for move in moved { moves[move.slot] = .some(move.to?.slot) }
      }
    }
    #expect(router.violation(state) == nil)
    return (events, moves)
  }

  private func withSecretary() -> (Router, ReplicationState) {
    var (router, state) = (Router(), ReplicationState.leading(voters: 5, localities: [0, 0, 0, 1, 1]))
    state.wait(.seconds(1))
    router.enlist(n(100), Self.enlistment(), state)
    #expect(router.violation(state) == "a change of routes was not carried out")
    #expect(drain(&router, state) == ([.secretaryHired(n(100))], [3: 100, 4: 100]))
    return (router, state)
  }

  @Test func aSilentSecretaryIsDismissedAndItsMembersAreOnProbation() {
    var (router, state) = withSecretary()
    state.wait(router.deadline - state.now)
    router.dismissSilentRelays(state)
    #expect(drain(&router, state) == ([.secretaryLost(n(100))], [3: nil, 4: nil]))
    #expect(router.hasFallbacks && router.isOnProbation(3) && !router.isOnProbation(2))
  }

  @Test func aSecretaryIsKeptIfItsMembersAreSilentToo() {
    var (router, state) = withSecretary()
    state.wait(router.deadline - state.now, silent: [3, 4])
    router.dismissSilentRelays(state)
    #expect(drain(&router, state) == ([], [:]))
    #expect(router.deadline == state.now + state.settings.relayTimeout)
  }

  @Test func onlyANewerIncarnationReplacesASecretary() {
    var (router, state) = withSecretary()
    router.enlist(n(100), Self.enlistment(0), state)
    #expect(drain(&router, state) == ([], [:]))
    router.enlist(n(100), Self.enlistment(2), state)
    #expect(drain(&router, state).events == [.secretaryLost(n(100)), .secretaryHired(n(100))])
  }

  @Test func fallbacksAreShedOnceTheInterfaceStaysBusyTheMostDistantFirst() {
    var (router, state) = withSecretary()
    router.recordHeartbeat(state) { _ in false }
    for (slot, time) in [(3, 10), (4, 80)] {
      state.wait(.milliseconds(Int64(time)))
      router.recordResponse(of: slot, to: state.round, state)
    }
    router.enlist(n(100), Self.enlistment(isRetiring: true), state)
    #expect(drain(&router, state).moves == [3: nil, 4: nil])
    state.host.egress.isBusy = true
    #expect(router.fallbacksToShed(state) == [])
    state.wait(TransferPacer.overloadedAfter)
    #expect(router.fallbacksToShed(state) == [4, 3])
  }

  @Test func aMemberThatItsRelayDoesNotReachIsBypassed() {
    var (router, state) = withSecretary()
    state.log.append(Entry(term: Term(1), payload: .empty))
    state.place(3, at: 2)
    state.recordSent(to: 4, count: 1)
    var moves: [[Int: Int?]] = []
    for _ in 1...4 {
      state.wait(state.settings.heartbeatInterval)
      router.enlist(n(100), Self.enlistment(), state)
      router.recordHeartbeat(state) { _ in false }
      moves.append(drain(&router, state).moves)
    }
    #expect(moves == [[:], [:], [:], [4: nil]])
  }

  @Test func aRelayIsEjectedIfItLosesEntriesOfEarlierTermsBeforeAnyAck() {
    var (router, state) = withSecretary()
    for slot in [3, 4] {
      state.place(slot, at: 0)
      state.recordSent(to: slot, count: 1)
      #expect(state.progress[slot].next == state.termStart)
    }
    var moves: [Int: Int?] = [:]
    for _ in 1...20 where moves.isEmpty {
      state.wait(state.settings.heartbeatInterval)
      router.enlist(n(100), Self.enlistment(), state)
      router.recordHeartbeat(state) { _ in false }
      moves = drain(&router, state).moves
    }
    #expect(moves == [3: nil, 4: nil])
  }

  @Test func aFailedBranchThatNoMemberCanReplaceIsBypassed() {
    var router = Router()
    var state = ReplicationState.leading(voters: 1, learners: 7) { $0.followersRelay = true }
    // The others are like witnesses, which never offer.
    for slot in [1, 2] { router.recordOffer(of: n(slot), RelayOffer(isRetiring: false), state) }
    _ = drain(&router, state)
    #expect(router.table[0].tree.family(of: 2) == [2, 6, 7])
    state.log.append(Entry(term: Term(1), payload: .empty))
    for slot in [1, 3, 4, 5] { state.place(slot, at: 2) }
    for slot in [6, 7] { state.recordSent(to: slot, count: 1) }
    var moves: [Int: Int?] = [:]
    for _ in 1...20 where moves.isEmpty {
      state.wait(state.settings.heartbeatInterval, silent: [2])
      router.recordOffer(of: n(1), RelayOffer(isRetiring: false), state)
      router.recordHeartbeat(state) { _ in false }
      moves = drain(&router, state).moves
    }
    #expect(moves == [6: nil, 7: nil])
  }

  /// How often a tree of 20 learners changes in a minute, if a member is heard from only in the heartbeats that `isHeard`.
  private func changesOfTree(isHeard: (_ slot: Int, _ beat: Int) -> Bool) -> [Int] {
    var router = Router()
    var state = ReplicationState.leading(voters: 1, learners: 20) {
      ($0.followersRelay, $0.heartbeatInterval) = (true, .milliseconds(20))
    }
    let offer = RelayOffer(isRetiring: false)
    return (0..<3_000).filter { beat in
      let silent = state.peers.filter { beat > 0 && !isHeard($0, beat) }
      state.wait(state.settings.heartbeatInterval, silent: Set(silent))
      for slot in state.peers where !silent.contains(slot) { router.recordOffer(of: n(slot), offer, state) }
      router.recordHeartbeat(state) { _ in false }
      return !drain(&router, state).moves.isEmpty && beat > 0
    }
  }

  @Test func lateHeartbeatsDoNotChangeATree() {
    var random = RandomSource(seed: 1)
    #expect(changesOfTree { _, _ in random.nextBool(probability: 0.7) } == [])
  }

  @Test func aBranchThatFallsSilentIsReplacedOnceAfterTheRelayTimeout() {
    #expect(changesOfTree { slot, beat in slot != 2 || beat <= 100 } == [123])
  }

  @Test func aBranchThatKeepsPausingIsReplacedOnce() {
    #expect(changesOfTree { slot, beat in slot != 2 || beat % 20 < 5 }.count == 1)
  }
}
