import Testing

@testable import Raft

/// An observer leaves a source that will get no more entries, without waiting for it to go silent.
@Suite struct ObserverSourceTests {
  /// Four voters, and an observer that prefers the last of them.
  private func group() -> ElasticGroup {
    var elastic = ElasticGroup(voters: 4)
    elastic.observe([n(3), n(1)])
    elastic.begin()
    return elastic
  }

  private func removePreferredSource(_ elastic: inout ElasticGroup) throws {
    try #require(elastic.observers[0].node.source == n(3))
    _ = try elastic.with(0) { node, _ in try node.propose(ConfigurationChange([.remove(n(3))])) }
    elastic.run(for: .milliseconds(1))
  }

  private func requestReadIndex(_ elastic: inout ElasticGroup) {
    let now = elastic.now
    elastic.observers[0].node.requestReadIndex(ReadID(1), at: now)
    elastic.settleObserver(0)
  }

  /// Checks every 50 ms, through several attempts to return to the preferred source, that a write arrives immediately.
  private func expectNoStall(_ elastic: inout ElasticGroup) throws {
    var stalls = 0
    for _ in 0..<300 {
      let position = try elastic.propose("a")
      elastic.run(for: .milliseconds(50))
      if elastic.observers[0].node.last != position { stalls += 1 }
    }
    #expect(stalls == 0)
  }

  @Test("A member drops its observers as soon as its log contains its own removal")
  func removed() throws {
    var elastic = group()
    try removePreferredSource(&elastic)
    #expect(elastic.observers[0].node.source == n(1))
    try expectNoStall(&elastic)
  }

  @Test(
    "An observer permanently leaves a removed source once a read index shows that it lags")
  func removedUnaware() throws {
    var elastic = group()
    elastic.isLost = { $0.from == n(0) && $0.to == n(3) }
    try removePreferredSource(&elastic)
    #expect(elastic.observers[0].node.source == n(3))
    requestReadIndex(&elastic)
    let settings = elastic.observers[0].node.settings
    elastic.run(for: settings.sourceTimeout + settings.requestInterval)
    #expect(elastic.observers[0].node.source == n(1))
    try expectNoStall(&elastic)
  }

  @Test("An observer keeps its source during an election, and its polls leave no feed behind")
  func silentLeader() throws {
    var elastic = group()
    let changes = elastic.observers[0].node.counters.sourceChanges
    elastic.isLost = { $0.from == n(0) || $0.to == n(0) }
    requestReadIndex(&elastic)
    let asked = elastic.now
    elastic.run(for: .milliseconds(200))
    elastic.observers[0].node.recordSilentLeader(since: asked)
    #expect(elastic.observers[0].node.leader == nil)
    elastic.run(for: .milliseconds(750))
    #expect(elastic.seen.contains { $0.from == n(1) && $0.to == elastic.observers[0].node.id })
    #expect(elastic.group[1].feeds.isEmpty)
    elastic.run(for: .seconds(10))
    try #require(elastic.observers[0].node.term > Term(1))
    #expect(elastic.observers[0].node.source == n(3) && elastic.observers[0].node.counters.sourceChanges == changes)
  }

  @Test("Observers that their source refers to a sibling poll too")
  func crowdedSource() throws {
    var elastic = ElasticGroup(voters: 4)
    let observers = (0..<6).map { _ in elastic.observe([n(3), n(1)]) }
    elastic.begin()
    try #require(elastic.observers.allSatisfy { $0.node.source == n(3) })
    elastic.isLost = { $0.from == n(0) || $0.to == n(0) }
    let asked = elastic.now
    elastic.run(for: .milliseconds(200))
    for index in observers.indices { elastic.observers[index].node.recordSilentLeader(since: asked) }
    elastic.seen.removeAll()
    elastic.run(for: .milliseconds(750))
    #expect(Set(elastic.seen.filter { $0.from == n(1) }.map(\.to)).isSuperset(of: observers))
  }

  @Test("An observer without reads leaves a voter that stays cut off from a leader that the others have")
  func voterCutOffInTheSameTerm() throws {
    var elastic = group()
    let observer = elastic.observers[0].node.id
    elastic.isLost = { [$0.from, $0.to].contains(n(3)) && ![$0.from, $0.to].contains(observer) }
    let position = try elastic.propose("a")
    elastic.run(for: .seconds(8))
    #expect(elastic.observers[0].node.source == n(1) && elastic.observers[0].node.last == position)
    try expectNoStall(&elastic)
  }

  @Test("An observer keeps its source however long the group has no leader")
  func noQuorum() {
    var elastic = group()
    let (observer, changes) = (elastic.observers[0].node.id, elastic.observers[0].node.counters.sourceChanges)
    elastic.isLost = { ![$0.from, $0.to].contains(observer) }
    elastic.run(for: .seconds(30))
    #expect(elastic.observers[0].node.source == n(3) && elastic.observers[0].node.counters.sourceChanges == changes)
  }

  @Test("An observer whose reads get no index leaves a learner that still names the old leader")
  func learnerCutOffFromTheNewLeader() throws {
    var elastic = ElasticGroup(voters: 3, learners: 1)
    elastic.observe([n(3), n(0), n(1), n(2)])
    elastic.begin()
    let observer = elastic.observers[0].node.id
    elastic.isLost = { message in
      let ends = [message.from, message.to]
      return ends.contains(n(0)) || (ends.contains(n(3)) && !ends.contains(observer))
    }
    elastic.run(for: .seconds(10))
    try #require(elastic.observers[0].node.source == n(3) && elastic.group[3].leader == n(0))
    requestReadIndex(&elastic)
    elastic.run(for: .seconds(2))
    #expect([n(1), n(2)].contains(elastic.observers[0].node.source))
  }

  @Test("An observer returns to a nearer source only once that has caught up, even if the log is idle")
  func nearerSourceIsBehind() throws {
    var elastic = group()
    elastic.isLost = { if case .appendEntries = $0.message { $0.to == n(3) } else { false } }
    try elastic.propose("a")
    let now = elastic.now
    elastic.observers[0].node.connectionLost(to: n(3), at: now)
    elastic.settleObserver(0)
    for _ in 0..<100 {
      elastic.run(for: .milliseconds(100))
      try #require(elastic.observers[0].node.source == n(1) && elastic.group[3].leader == n(0))
    }
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(20))
    #expect(elastic.observers[0].node.source == n(3))
  }

  @Test(
    "An observer leaves a source that is cut off from a new leader within 1.5 s, before any read times out",
    arguments: [false, true])
  func sourceCutOffFromTheNewLeader(reachesOldLeader: Bool) throws {
    var elastic = ElasticGroup(voters: 5)
    elastic.observe([n(3), n(1), n(2), n(4), n(0)])
    elastic.begin()
    // The source holds entries that it will never know to be committed.
    elastic.isLost = { $0.to == n(0) }
    for _ in 0..<50 { try elastic.propose("a") }
    elastic.run(for: .milliseconds(1))
    let (observer, majority) = (elastic.observers[0].node.id, [n(1), n(2), n(4)])
    elastic.isLost = { message in
      let ends = [message.from, message.to]
      return ends.contains(observer)
        ? ends.contains(n(0)) && !reachesOldLeader : ends.contains(n(0)) || ends.contains(n(3))
    }
    for _ in 0..<100
    where elastic.group[3].leader != nil || !majority.contains(where: { elastic.group[$0.slot].role == .leader }) {
      elastic.run(for: .milliseconds(100))
    }
    try #require(elastic.observers[0].node.source == n(3))
    elastic.run(for: .milliseconds(1_500))
    #expect(majority.contains(elastic.observers[0].node.leader ?? n(0)))
    #expect(majority.contains(elastic.observers[0].node.source ?? n(0)))
  }

  @Test("An observer stays with a source that delivers late, until that has happened three times in a row")
  func lateEntries() throws {
    var elastic = group()
    var sources: [NodeID?] = []
    for _ in 0..<3 {
      elastic.run(for: .milliseconds(500))
      let asked = elastic.now
      try elastic.propose("a")
      elastic.run(for: .seconds(1))
      let now = elastic.now
      elastic.observers[0].node.recordLateEntries(since: asked, at: now)
      elastic.run(for: .milliseconds(500))
      sources.append(elastic.observers[0].node.source)
    }
    #expect(sources == [n(3), n(3), n(1)])
  }

  @Test(
    "An observer whose reads wait keeps a distant source only while that sends a backlog", arguments: [false, true])
  func lateEntriesFromAfar(isBacklog: Bool) throws {
    var elastic = group()
    let (asked, observer) = (elastic.now, elastic.observers[0].node.id)
    elastic.isLost = { $0.from == observer && $0.to == n(3) }
    elastic.observers[0].node.connectionLost(to: n(3), at: asked)
    elastic.settleObserver(0)
    elastic.rewrite = { envelope in
      guard case .feedEntries(var message) = envelope.message else { return }
      message.progress.isCatchingUp = isBacklog
      envelope.message = .feedEntries(message)
    }
    try elastic.propose("a")
    elastic.run(for: .milliseconds(500))
    let (now, changes) = (elastic.now, elastic.observers[0].node.counters.sourceChanges)
    try #require(elastic.observers[0].node.source == n(1))
    elastic.observers[0].node.recordLateEntries(since: asked, at: now)
    #expect((elastic.observers[0].node.counters.sourceChanges == changes) == isBacklog)
  }

  @Test("An observer does not leave a lagging source for one that lags as well")
  func equallyLate() throws {
    var elastic = ElasticGroup(voters: 5)
    elastic.observe([n(3), n(4)])
    elastic.begin()
    elastic.isLost = { $0.from == n(0) && [n(3), n(4)].contains($0.to) }
    try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    requestReadIndex(&elastic)
    let settings = elastic.observers[0].node.settings
    elastic.run(for: settings.sourceTimeout + settings.requestInterval * 2)
    #expect(elastic.observers[0].node.source == n(3))
  }

  @Test("An observer does not wait for a timeout when the connection to its source closes")
  func connectionLost() {
    var elastic = group()
    let now = elastic.now
    elastic.observers[0].node.connectionLost(to: n(2), at: now)
    #expect(elastic.observers[0].node.source == n(3))
    elastic.observers[0].node.connectionLost(to: n(3), at: now)
    #expect(elastic.observers[0].node.source == n(1))
  }
}
