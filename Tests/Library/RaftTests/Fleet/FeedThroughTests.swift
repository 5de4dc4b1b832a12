import Testing

@testable import Raft

/// What a leader sends a secretary for its observers, in addition to what its followers need (elastic Raft, 4.3).
@Suite struct FeedThroughTests {
  /// A group whose secretary is in a locality without followers, and serves none.
  private func group(_ change: (inout Settings) -> Void = { _ in }) -> ElasticGroup {
    var elastic = ElasticGroup(voters: 3, localities: [0, 0, 0], change: change)
    elastic.hire(7)
    elastic.begin()
    return elastic
  }

  private func propose(_ count: Int, in elastic: inout ElasticGroup) throws {
    for number in 0..<count { try elastic.propose("\(number)") }
    elastic.run(for: .milliseconds(10))
  }

  /// Checks the feed state, without printing the whole group on failure.
  private func expect(
    _ elastic: ElasticGroup, feeds: Bool, relayed: Int? = nil, _ sourceLocation: SourceLocation = #_sourceLocation
  ) {
    let feedsNow = elastic.group[0].leadership.router.table[0].stream.feedsObservers
    #expect(feedsNow == feeds, sourceLocation: sourceLocation)
    guard let relayed else { return }
    let entries = relayedEntries(elastic)
    #expect(entries == relayed, sourceLocation: sourceLocation)
  }

  private func relayedEntries(_ elastic: ElasticGroup) -> Int {
    elastic.batches.reduce(0) { $0 + $1.batch.append.entries.count }
  }

  private func expectFed(
    _ elastic: inout ElasticGroup, by source: NodeID, _ sourceLocation: SourceLocation = #_sourceLocation
  ) throws {
    try elastic.propose("last")
    elastic.run(for: .seconds(5))
    elastic.seen = []
    try elastic.propose("very last")
    elastic.run(for: .milliseconds(10))
    let observer = elastic.observers[0]
    #expect(observer.node.source == source, sourceLocation: sourceLocation)
    #expect(observer.node.last == elastic.group[0].lastPosition, sourceLocation: sourceLocation)
    #expect(observer.entries.count == elastic.group[0].lastPosition.index - .zero, sourceLocation: sourceLocation)
  }

  @Test("A secretary is sent nothing while it has no feed subscribers")
  func idle() throws {
    var elastic = group()
    try propose(20, in: &elastic)
    elastic.run(for: .seconds(1))
    expect(elastic, feeds: false, relayed: 0)
  }

  @Test("The first subscriber does not make the leader send everything written since the secretary was hired")
  func first() throws {
    var elastic = group()
    try propose(200, in: &elastic)
    elastic.observe([n(100), n(1)])
    elastic.run(for: .seconds(1))
    expect(elastic, feeds: true, relayed: 0)
    #expect(elastic.secretaries[0].held.committed == elastic.group[0].commitIndex)
    try expectFed(&elastic, by: n(100))
  }

  @Test("A subscriber after a long pause causes no backfill, although the secretary holds earlier entries")
  func again() throws {
    var elastic = group()
    elastic.observe([n(100), n(1)])
    elastic.run(for: .seconds(1))
    try expectFed(&elastic, by: n(100))
    elastic.silent = [n(200)]
    elastic.run(for: .seconds(5))
    expect(elastic, feeds: false)
    let held = elastic.secretaries[0].held.end
    try propose(200, in: &elastic)
    #expect(elastic.secretaries[0].held.end == held && held > .zero)
    elastic.silent = []
    elastic.seen = []
    // The observer tries other sources first, because it considers the secretary silent.
    elastic.run(for: .seconds(5))
    expect(elastic, feeds: true, relayed: 0)
    try expectFed(&elastic, by: n(100))
  }

  @Test("Under continuous writes, a rejected observer finds the feed still running when it returns")
  func turnedAway() throws {
    var elastic = group()
    try propose(50, in: &elastic)
    elastic.observe([n(100), n(1)], change: { $0.sourceAvoidance = .milliseconds(2500) })
    for number in 0..<60 {
      // When the observer comes back, the leader hears of it late.
      elastic.isLost = { if case .enlistment = $0.message { (25..<27).contains(number) } else { false } }
      try elastic.propose("\(number)")
      elastic.run(for: .milliseconds(100))
    }
    elastic.isLost = { _ in false }
    #expect(elastic.observers[0].node.source == n(100))
    // To the secretary, away from it, and back.
    #expect(elastic.observers[0].node.counters.sourceChanges <= 3)
    try expectFed(&elastic, by: n(100))
  }

  @Test("Losing the first batch causes no backfill")
  func firstLost() throws {
    var elastic = group()
    try propose(200, in: &elastic)
    elastic.observe([n(100), n(1)])
    elastic.isLost = { if case .relayAppend = $0.message { true } else { false } }
    elastic.run(for: .seconds(1))
    expect(elastic, feeds: true)
    #expect(elastic.secretaries[0].held.end == .zero)
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(1))
    expect(elastic, feeds: true, relayed: 0)
    #expect(elastic.secretaries[0].held.end == elastic.group[0].commitIndex)
    try expectFed(&elastic, by: n(100))
  }

  @Test("Uncommitted entries are sent when a feed starts, and the commit index once they commit")
  func uncommitted() throws {
    var elastic = group()
    elastic.isLost = { if case .appendAccepted = $0.message { true } else { false } }
    try elastic.propose("a")
    elastic.observe([n(100), n(1)])
    elastic.run(for: .milliseconds(700))
    #expect(elastic.secretaries[0].held.end == elastic.group[0].lastPosition.index)
    #expect(elastic.secretaries[0].held.committed == elastic.group[0].commitIndex)
    #expect(elastic.group[0].commitIndex < elastic.group[0].lastPosition.index)
    elastic.isLost = { _ in false }
    elastic.run(for: .milliseconds(700))
    #expect(elastic.secretaries[0].held.committed == elastic.group[0].lastPosition.index)
  }

  @Test("A secretary that serves followers holds what observers need: a feed begins with what it has")
  func serving() throws {
    var elastic = ElasticGroup(voters: 3)
    elastic.hire()
    elastic.begin()
    try propose(50, in: &elastic)
    elastic.run(for: .seconds(1))
    elastic.seen = []
    elastic.observe([n(100), n(1)])
    elastic.run(for: .seconds(1))
    expect(elastic, feeds: true, relayed: 0)
    #expect(elastic.secretaries[0].held.end == elastic.group[0].lastPosition.index)
    try expectFed(&elastic, by: n(100))
  }

  @Test("Entries lost during a feed are resent, starting after the last one that the secretary holds")
  func lostLater() throws {
    var elastic = group()
    elastic.observe([n(100), n(1)])
    elastic.run(for: .seconds(1))
    try expectFed(&elastic, by: n(100))
    let held = elastic.secretaries[0].held.end
    elastic.isLost = { if case .relayAppend = $0.message { true } else { false } }
    try propose(5, in: &elastic)
    elastic.isLost = { _ in false }
    elastic.seen = []
    elastic.run(for: .milliseconds(500))
    #expect(elastic.batches.first?.batch.append.previous.index == held)
    expect(elastic, feeds: true, relayed: 5)
    #expect(elastic.secretaries[0].held.committed == elastic.group[0].commitIndex)
  }

  @Test("A new leader sends only uncommitted entries to a secretary that already feeds observers")
  func newLeader() throws {
    var elastic = group()
    elastic.observe([n(100), n(1)])
    elastic.run(for: .seconds(1))
    try expectFed(&elastic, by: n(100))
    try propose(100, in: &elastic)
    elastic.group.crash(0)
    elastic.seen = []
    elastic.run(for: .seconds(5))
    let leader = try #require(elastic.group.leaders.first)
    #expect(elastic.group[leader].leadership.router.table[0].stream.feedsObservers)
    let relayed = relayedEntries(elastic)
    #expect(relayed <= 1, "the entry that begins the term")
    #expect(elastic.secretaries[0].held.committed == elastic.group[leader].commitIndex)
  }
}
