import Testing

@testable import Raft

/// A member with a relay fetches its backlog at its site. The leader sends it only if that fails.
@Suite struct BacklogDelegationTests {
  private static let missed = 200

  /// The leader's site has members 0 to 2, and the other one 3 to 6. Member 6 has missed entries.
  private func lagging(hasSecretary: Bool = false, relays: Bool = true) throws -> ElasticGroup {
    var elastic = ElasticGroup(voters: 7, localities: [0, 0, 0, 1, 1, 1, 1]) {
      ($0.snapshotChunkBytes, $0.maximumBytesPerMessage, $0.maximumInflightMessages) = (400, 400, 8)
      $0.followersRelay = relays && !hasSecretary
    }
    if hasSecretary { elastic.hire(1) }
    elastic.begin()
    elastic.isLost = { $0.from == n(0) && $0.to == n(6) || $0.from == n(6) && $0.to == n(0) }
    for number in 0..<Self.missed { try elastic.propose("entry \(number)") }
    elastic.run(for: .milliseconds(200))
    elastic.run(for: elastic.group.settings.electionTimeout.upperBound)
    (elastic.isLost, elastic.seen) = ({ _ in false }, [])
    return elastic
  }

  /// The entries that have left a node, by any route.
  private func entries(from slot: Int, in elastic: ElasticGroup) -> Int {
    elastic.seen.filter { $0.sender == n(slot) }.reduce(0) { sum, envelope in
      switch envelope.message {
      case .appendEntries(let append): sum + append.entries.count
      case .relayAppend(let batch): sum + batch.append.entries.count
      case .feedEntries(let feed): sum + feed.entries.count
      default: sum
      }
    }
  }

  private func expectCaughtUp(_ elastic: ElasticGroup) {
    #expect(elastic.group.commands(6) == elastic.group.commands(0))
    #expect(elastic.group.violations == [])
    #expect(elastic.group[0].matchIndex(of: n(6)) == elastic.group[0].lastPosition.index)
    #expect(elastic.group[6].fetcher.isFetching == false && (3...5).allSatisfy { elastic.group[$0].feeds.isEmpty })
  }

  @Test(arguments: [false, true]) func aMemberAtItsSiteSendsTheBacklog(hasSecretary: Bool) throws {
    var elastic = try lagging(hasSecretary: hasSecretary)
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(entries(from: 0, in: elastic) < Self.missed / 2)
    // Member 3 is the follower relay, and has enough to send.
    #expect(entries(from: hasSecretary ? 3 : 4, in: elastic) > Self.missed / 2)
  }

  @Test func aMemberWithoutARelayGetsItFromTheLeader() throws {
    var elastic = try lagging(relays: false)
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(elastic.group[6].counters.batchesFetched == 0)
  }

  @Test func aLostMessageIsFetchedAgain() throws {
    var elastic = try lagging()
    var count = 0
    elastic.isLost = { envelope in
      guard case .feedEntries = envelope.message else { return false }
      count += 1
      return count == 3
    }
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(count > 3 && entries(from: 0, in: elastic) < Self.missed / 2)
  }

  @Test func anotherDelegateTakesOverFromOneThatDeliversNothing() throws {
    var elastic = try lagging()
    elastic.isLost = { $0.sender == n(4) && $0.receiver == n(6) }
    elastic.run(for: .seconds(4))
    expectCaughtUp(elastic)
    #expect(entries(from: 0, in: elastic) < Self.missed / 2 && entries(from: 5, in: elastic) > Self.missed / 2)
  }

  @Test func aLeaderWithoutSpareCapacityTriesDelegatesAgain() throws {
    var elastic = try lagging()
    elastic.group[0].setEgressStatus(EgressStatus(isBusy: true, bytesSent: 0))
    elastic.isLost = { if case .feedEntries = $0.message { true } else { false } }
    for _ in 0..<100 {
      try elastic.propose("more")
      elastic.run(for: .milliseconds(100))
    }
    #expect(elastic.group[6].lastPosition.index < LogIndex(UInt64(Self.missed / 2)))
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(5))
    expectCaughtUp(elastic)
  }

  @Test func delegatesThatLackTheEntriesCostNoTimeout() throws {
    var elastic = try lagging()
    for slot in 3...5 { elastic.group.snapshot(slot, bytes: [1]) }
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(elastic.seen.contains { if case .feedRefusal = $0.message { true } else { false } })
  }

  @Test(arguments: [false, true]) func followersRetainWhatARelayedMemberMissesWhileItIsDown(relays: Bool) throws {
    let elastic = try lagging(relays: relays)
    let last = elastic.group[4].appliedIndex
    let first = elastic.group[4].firstIndexNeeded(behind: last, maximumBytes: 1 << 20, snapshotBytes: 1 << 20)
    #expect(first == (relays ? elastic.group[6].lastPosition.index : last).next)
  }

  @Test func aMemberThatFallsBehindItsSiteGetsNoCopyOfItsOwn() throws {
    var elastic = try lagging()
    elastic.run(for: .seconds(1))
    elastic.isLost = { $0.to == n(6) }
    for number in 0..<Self.missed { try elastic.propose("later \(number)") }
    elastic.deliverAll()
    (elastic.isLost, elastic.seen) = ({ _ in false }, [])
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(entries(from: 0, in: elastic) < Self.missed / 2)
  }

  @Test func theLeaderSendsItToAMemberThatDoesNotFetch() throws {
    var elastic = try lagging()
    elastic.rewrite = { envelope in
      guard case .heartbeat(var heartbeat) = envelope.message else { return }
      heartbeat.backlogSource = nil
      envelope.message = .heartbeat(heartbeat)
    }
    elastic.run(for: .seconds(1))
    expectCaughtUp(elastic)
    #expect(elastic.group[6].counters.batchesFetched == 0)
  }

  @Test func theLeaderSendsItToAVoterThatCommitsNeed() throws {
    var elastic = try lagging()
    elastic.isLost = { if case .feedEntries = $0.message { true } else { false } }
    elastic.run(for: .milliseconds(300))
    try #require(elastic.group[6].fetcher.isFetching)
    elastic.silent = [n(1), n(2), n(5)]
    let position = try elastic.propose("needed")
    elastic.run(for: .milliseconds(1_500))
    #expect(elastic.group[0].commitIndex >= position.index && elastic.group[0].term == position.term)
  }

  @Test func aFeedOfAnotherTermIsIgnored() throws {
    var elastic = try lagging()
    elastic.rewrite = { envelope in
      guard case .feedEntries(var feed) = envelope.message else { return }
      feed.term = feed.term.next
      envelope.message = .feedEntries(feed)
    }
    elastic.run(for: .seconds(1))
    #expect(entries(from: 4, in: elastic) > 0 && elastic.group[6].counters.batchesFetched == 0)
  }

  @Test func anEarlyAppendIsAcknowledgedOnceTheFeedReachesIt() throws {
    var elastic = try lagging()
    elastic.isLost = { if case .feedEntries = $0.message { true } else { false } }
    elastic.run(for: .milliseconds(300))
    let previous = elastic.group[0].lastPosition
    let last = try elastic.propose("early")
    let append = elastic.group[0].append([elastic.group[0].entry(at: last.index)], after: previous)
    // The others never get it, so no feed has it.
    (elastic.group.mailbox, elastic.seen) = ([Envelope(from: n(0), to: n(6), message: .appendEntries(append))], [])
    elastic.deliverAll()
    #expect(!elastic.seen.contains { $0.from == n(6) })
    elastic.isLost = { if case .relayAppend = $0.message { true } else { false } }
    elastic.run(for: .milliseconds(300))
    #expect(elastic.group[0].matchIndex(of: n(6)) == last.index && elastic.group[0].commitIndex == previous.index)
  }
}
