import Testing

@testable import Raft

/// How observers spread over their sources and feed each other.
@Suite struct FeedTreeTests {
  /// Voters and observers of which all but the `remote` voters are at one site. The first voter leads.
  private func site(observers count: Int, remote: Set<Int> = []) -> ElasticGroup {
    var elastic = ElasticGroup(voters: 3)
    elastic.begin()
    let observers = (0..<count).map { _ in elastic.observe([]) }
    let candidates =
      (0..<3).map { FeedCandidate(node: n($0), distance: remote.contains($0) ? 1 : 0, kind: .member) }
      + observers.map { FeedCandidate(node: $0, distance: 0, kind: .observer) }
    for place in observers.indices {
      elastic.observers[place].node.serveFeeds(Settings(), retaining: 1 << 20)
      elastic.observers[place].node.setCandidates(candidates)
    }
    return elastic
  }

  private func feeds(_ elastic: ElasticGroup) -> [NodeID?: Int] {
    Dictionary(
      elastic.observers.filter { !elastic.silent.contains($0.node.id) }.map { ($0.node.source, 1) }, uniquingKeysWith: +
    )
  }

  private func expectAllFed(_ elastic: inout ElasticGroup) throws {
    let position = try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.observers.allSatisfy { elastic.silent.contains($0.node.id) || $0.node.last == position })
  }

  @Test func aSourceThatKeepsRejectingDoesNotRestartTheTimeoutOfADeadOne() {
    var settings = ObserverSettings()
    // A load is forgotten before the dead source times out.
    settings.sourceAvoidance = .milliseconds(100)
    var node = ObserverNode(id: n(9), incarnation: Incarnation(1), settings: settings, sources: [], now: .zero)
    node.setCandidates([
      FeedCandidate(node: n(1), distance: 0, kind: .secretary), FeedCandidate(node: n(2), distance: 0, kind: .member),
    ])
    var acceptsLoad = false
    while !acceptsLoad, node.nextDeadline < .zero + .seconds(5) {
      let now = node.nextDeadline
      node.advance(to: now)
      while let envelope = node.effects.messages.popLast() {
        guard envelope.to == n(1), case .feedRequest(let request) = envelope.message else { continue }
        acceptsLoad = acceptsLoad || request.conditions.mostFeeds == 2
        guard !acceptsLoad else { break }
        var refusal = FeedRefusal(stream: request.stream)
        refusal.load = SourceLoad(feeds: 2, depth: 1, isBusy: false, isSaturated: false)
        node.receive(Envelope(from: n(1), to: n(9), message: .feedRefusal(refusal)), at: now)
      }
    }
    #expect(acceptsLoad)
  }

  @Test(arguments: [false, true]) func onlyAShedLiveFeedKeepsAnObserverAtACrowdedMember(isLive: Bool) {
    var table = SourceTable(ObserverSettings())
    table.replace(with: [1, 2].map { FeedCandidate(node: n($0), distance: 0, kind: .observer) })
    table.record(SourceLoad(feeds: 0, depth: 2, isBusy: false, isSaturated: true), of: n(1), isReady: isLive, at: .zero)
    #expect([29, 31, 301].map { table.isSound(n(2), at: .zero + .seconds($0)) } == [false, !isLive, true])
  }

  @Test func noSourceFeedsMoreThanTwoAndTheLeaderNone() throws {
    var elastic = site(observers: 12)
    elastic.run(for: .seconds(2))
    try expectAllFed(&elastic)
    #expect(feeds(elastic)[n(0)] == nil && feeds(elastic).values.max() == 2)
  }

  /// As a policy hires them, each when the one before is ready.
  private func siteThatGrew(to count: Int) -> ElasticGroup {
    var elastic = site(observers: 0)
    var candidates = (0..<3).map { FeedCandidate(node: n($0), distance: $0 == 1 ? 0 : 1, kind: .member) }
    for place in 0..<count {
      candidates.append(FeedCandidate(node: elastic.observe([]), distance: 0, kind: .observer))
      elastic.observers[place].node.serveFeeds(Settings(), retaining: 1 << 20)
      for each in 0...place { elastic.observers[each].node.setCandidates(candidates) }
      elastic.run(for: .seconds(1))
    }
    elastic.run(for: .seconds(10))
    return elastic
  }

  private func levels(_ elastic: ElasticGroup) -> Int {
    let sources = Dictionary(uniqueKeysWithValues: elastic.observers.map { ($0.node.id, $0.node.source) })
    let paths = sources.keys.filter { !elastic.silent.contains($0) }.map { sequence(first: $0) { sources[$0] ?? nil } }
    return paths.map { Array($0.prefix(100)).count - 1 }.max() ?? 0
  }

  @Test(arguments: [(7, 3, 2), (15, 4, 2), (30, 4, 3), (50, 5, 3)])
  func observersThatJoinOneByOneFormNoChain(count: Int, mostLevels: Int, mostFeeds: Int) throws {
    var elastic = siteThatGrew(to: count)
    try expectAllFed(&elastic)
    #expect(levels(elastic) <= mostLevels)
    #expect(feeds(elastic).values.allSatisfy { $0 <= mostFeeds })
    // No observer keeps looking.
    let streams = elastic.observers.map(\.node.subscriber.stream)
    elastic.run(for: .seconds(3))
    #expect(elastic.observers.map(\.node.subscriber.stream) == streams)
  }

  @Test func aTreeStaysShallowWhileItsInnerNodesFail() throws {
    var elastic = siteThatGrew(to: 40)
    for _ in 0..<6 {
      let inner = elastic.observers.map(\.node.id).first { feeds(elastic)[$0] != nil }
      elastic.silent.insert(try #require(inner))
      elastic.run(for: .seconds(20))
      try expectAllFed(&elastic)
      #expect(levels(elastic) <= 4)
    }
  }

  @Test(arguments: [[1, 2], [0, 1, 2]] as [Set<Int>]) func aSiteWithoutAFollowerTakesOneFeed(remote: Set<Int>) throws {
    var elastic = site(observers: 7, remote: remote)
    elastic.run(for: .seconds(2))
    try expectAllFed(&elastic)
    let members = (0..<3).map { feeds(elastic)[n($0)] ?? 0 }
    #expect(members.reduce(0, +) == 1 && members[0] == (remote.contains(0) ? 0 : 1))
  }

  @Test func aTreeThatLosesItsRootFormsAgainWithoutACycle() throws {
    var elastic = site(observers: 7, remote: [1, 2])
    elastic.run(for: .seconds(2))
    elastic.silent.insert(try #require(elastic.observers.first { $0.node.source == n(0) }).node.id)
    elastic.run(for: .seconds(3))
    try expectAllFed(&elastic)
    elastic.run(for: .seconds(30))
    try expectAllFed(&elastic)
    #expect(feeds(elastic)[n(0)] == 1)
  }

  @Test func anObserverThatIsLeavingHandsItsFeedsOver() throws {
    var elastic = site(observers: 5, remote: [1, 2])
    elastic.run(for: .seconds(2))
    let root = try #require(elastic.observers.firstIndex { $0.node.source == n(0) })
    elastic.observers[root].node.stopServingFeeds()
    elastic.settleObserver(root)
    elastic.run(for: .milliseconds(1))
    try expectAllFed(&elastic)
    #expect(feeds(elastic)[elastic.observers[root].node.id] == nil)
  }

  @Test func aLeavingObserverKeepsFeedingUntilItsSubscribersHaveMoved() throws {
    var elastic = site(observers: 3, remote: [1, 2])
    elastic.run(for: .seconds(2))
    let root = try #require(elastic.observers.firstIndex { $0.node.source == n(0) })
    elastic.isLost = { if case .feedRefusal = $0.message { true } else { false } }
    elastic.observers[root].node.stopServingFeeds()
    elastic.settleObserver(root)
    try expectAllFed(&elastic)
  }

  @Test func anObserverIsReadyOnlyWhenItsBacklogHasArrived() throws {
    var elastic = site(observers: 0)
    for _ in 0..<40 { try elastic.propose(String(repeating: "x", count: 10_000)) }
    elastic.observe([n(1)])
    elastic.isLost = {
      if case .feedEntries(let feed) = $0.message { feed.previous.index >= LogIndex(30) } else { false }
    }
    elastic.run(for: .milliseconds(400))
    #expect(elastic.observers[0].node.last.index >= LogIndex(30) && !elastic.observers[0].node.isReady)
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(1))
    #expect(elastic.observers[0].node.isReady)
    try expectAllFed(&elastic)
  }

  @Test func aRootThatIsCutOffFromTheMembersReleasesItsSubscribers() throws {
    var elastic = site(observers: 3, remote: [1, 2])
    elastic.run(for: .seconds(2))
    let root = try #require(elastic.observers.first { $0.node.source == n(0) }).node.id
    elastic.isLost = { $0.to == root && $0.from.slot < 3 }
    elastic.run(for: .seconds(8))
    let position = try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.observers.allSatisfy { $0.node.id == root || $0.node.last == position })
  }

  @Test func aTransferFromAnObserverOutlastsAReconnect() throws {
    let (id, source) = (n(201), n(200))
    let member = FeedCandidate(node: n(0), distance: 1, kind: .member)
    var node = ObserverNode(id: id, incarnation: Incarnation(1), settings: ObserverSettings(), sources: [], now: .zero)
    node.setCandidates([member, FeedCandidate(node: source, distance: 0, kind: .observer)])
    node.advance(to: .zero)
    let chunk = FeedSnapshot(
      stream: try #require(node.subscriber.upstream).feed.stream, snapshot: node.snapshotDescription(at: at(9, 1)),
      offset: 0,
      bytes: [1, 2, 3], isLast: false)
    node.receive(Envelope(from: source, to: id, message: .feedSnapshot(chunk)), at: .zero)
    node.connectionLost(to: source, at: .zero)
    node.setCandidates([member])
    node.advance(to: .zero + .milliseconds(200))
    #expect(node.source == source && node.subscriber.arriving.received == 3)
  }
}
