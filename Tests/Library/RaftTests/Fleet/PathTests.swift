import Testing

@testable import Raft

/// How a leader learns about its secretaries' paths, and assigns followers by them.
@Suite struct PathTests {
  private func group(secretaries: Int = 1) -> ElasticGroup {
    var group = ElasticGroup(voters: 5)
    for _ in 0..<secretaries { group.hire() }
    group.begin()
    return group
  }

  /// Nothing passes between a secretary and a follower, in either direction.
  private func cut(_ secretary: Int, _ follower: Int) -> (Envelope) -> Bool {
    let ends = [n(secretary), n(follower)]
    return { $0.sender != $0.receiver && ends.contains($0.sender) && ends.contains($0.receiver) }
  }

  @Test("A secretary reports an unreachable follower before the leader gives up on that follower")
  func earlyNotice() throws {
    var elastic = group()
    elastic.isLost = cut(100, 3)
    try elastic.propose("a")
    elastic.run(for: .milliseconds(260))
    #expect(elastic.group.settings.relayTimeout > .milliseconds(260))
    #expect(elastic.group.commands(3) == [bytes("a")])
    #expect(elastic.group[0].counters.relaysTakenOver == 1 && elastic.secretaries[0].counters.pathsLost == 1)
    elastic.seen = []
    try elastic.propose("b")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.batches.flatMap { $0.batch.targets.map(\.node) } == [n(1), n(2), n(4)])
    #expect(elastic.appends.filter { $0.sender == n(0) }.map(\.to) == [n(3)])
    // After several responses, the path is trusted again.
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(3))
    elastic.seen = []
    try elastic.propose("c")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.appends.allSatisfy { $0.sender == n(100) })
    #expect(elastic.group.violations.isEmpty)
  }

  @Test("Another secretary serves a follower that the first cannot reach")
  func otherRelay() throws {
    var elastic = group(secretaries: 2)
    elastic.isLost = cut(100, 1)
    elastic.run(for: .seconds(2))
    try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    let relay = elastic.batches.first { $0.batch.targets.contains { $0.node == n(1) } }?.to
    #expect(relay == n(101))
    #expect(elastic.appends.allSatisfy { $0.sender != n(0) })
    #expect(elastic.group.commands(1) == [bytes("a")])
  }

  @Test("A broken connection is reported immediately")
  func brokenConnection() throws {
    var elastic = group()
    elastic.secretaries[0].connectionLost(to: n(2), at: elastic.now)
    elastic.run(for: .milliseconds(1))
    try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.appends.filter { $0.sender == n(0) }.map(\.to) == [n(2)])
  }

  @Test("One lost enlistment does not mark a path as lost")
  func oneLostQuestion() throws {
    var elastic = group()
    var questions = 0
    try elastic.propose("a")
    elastic.deliverAll()
    let deadline = elastic.secretaries[0].nextDeadline
    elastic.isLost = { envelope in
      if case .enlistment = envelope.message { envelope.to == n(3) } else { false }
    }
    elastic.run(for: deadline - elastic.now)
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(1))
    for envelope in elastic.seen where envelope.to == n(3) {
      if case .enlistment = envelope.message { questions += 1 }
    }
    #expect(questions >= 2, "it was asked again")
    #expect(elastic.secretaries[0].counters.pathsLost == 0 && elastic.group[0].counters.relaysTakenOver == 0)
  }

  @Test("A secretary reports its retirement to the leader even while it awaits another response")
  func retirementWhileWaiting() throws {
    var elastic = group()
    elastic.group.now = elastic.secretaries[0].nextDeadline
    elastic.secretaries[0].advance(to: elastic.now)
    elastic.settleSecretary(0)
    _ = elastic.group.intercept { _ in true }
    elastic.secretaries[0].retire(at: elastic.now + .milliseconds(10))
    elastic.settleSecretary(0)
    let told = elastic.group.mailbox.compactMap { envelope -> NodeID? in
      if case .enlistment(let message) = envelope.message, message.isRetiring { envelope.to } else { nil }
    }
    #expect(told.first == n(0))
  }

  @Test("A response with an impossible or future timestamp is not used as a measurement")
  func absurdAnswers() {
    var elastic = group()
    for asked in [Instant(nanoseconds: .min), Instant(nanoseconds: -1), elastic.now + .seconds(1), .distantFuture] {
      let answer = EnlistmentAnswer(term: Term(1), leader: n(0), asked: asked)
      elastic.secretaries[0].receive(
        Envelope(from: n(1), to: n(100), message: .enlistmentAnswer(answer)), at: elastic.now)
    }
    #expect(elastic.secretaries[0].paths.known.allSatisfy { $0.roundTrip == .zero })
    var message = elastic.secretaries[0].enlistment(paths: [])
    message.survey?.paths = [Enlistment.Path(member: n(1), roundTrip: TimeSpan(nanoseconds: .max))]
    #expect(!Message.enlistment(message).isPlausible)
  }

  // MARK: Assigning followers

  /// A fleet whose secretaries, 100 and up, have these delays in milliseconds to the leader and to followers 1 and up.
  private func fleet(_ paths: [(toLeader: Int64, toFollowers: [Int64?])], localities: [UInt16]? = nil) -> Fleet {
    var fleet = Fleet()
    for (place, path) in paths.enumerated() {
      var hand = Fleet.KnownSecretary(
        node: n(100 + place), incarnation: Incarnation(1), locality: Locality(localities?[place] ?? 0), capacity: 8,
        isRetiring: false, lastHeard: .zero, sentThrough: .zero, lastSent: .zero)
      hand.recordPaths(known(path), of: n(0), slots: 9)
      fleet.add(hand)
    }
    return fleet
  }

  private func known(_ path: (toLeader: Int64, toFollowers: [Int64?])) -> [Enlistment.Path] {
    [Enlistment.Path(member: n(0), roundTrip: .milliseconds(path.toLeader))]
      + path.toFollowers.enumerated().map {
        Enlistment.Path(member: n($0.offset + 1), roundTrip: $0.element.map { .milliseconds($0) })
      }
  }

  private func routes(_ fleet: Fleet, _ followers: Int) -> [Int?] {
    (1...followers).map { slot in fleet.route(of: slot).map { fleet[$0].node.slot } }
  }

  private let here = ContiguousArray<Locality?>(repeating: Locality(0), count: 9)

  @Test("A follower is served over the shortest path from the leader")
  func shortest() {
    var fleet = fleet([(80, [1, 1, 1, 90]), (10, [20, 40, 80, 20]), (10, [60, nil, 10, nil])])
    fleet.assign([1, 2, 3, 4], at: here, reach: .locality)
    #expect(routes(fleet, 4) == [101, 101, 102, 101])
  }

  @Test("Paths of similar length share followers evenly, and small changes do not reassign a follower")
  func hysteresis() {
    var fleet = fleet([(10, [10, 10, 10, 10]), (10, [11, 11, 11, 11])])
    fleet.assign([1, 2, 3, 4], at: here, reach: .locality)
    let shared = routes(fleet, 4)
    #expect(shared == [100, 101, 100, 101])
    let assignment = fleet.assignment
    for length in [14, 16, 12, 17, 10, 19] as [Int64] {
      fleet[1].recordPaths(known((10, [length, length, length, length])), of: n(0), slots: 9)
      fleet.assign([1, 2, 3, 4], at: here, reach: .locality)
      #expect(routes(fleet, 4) == shared, "\(length) ms")
    }
    #expect(fleet.assignment == assignment, "what is under way stays valid")
    fleet[1].recordPaths(known((10, [40, 40, 40, 40])), of: n(0), slots: 9)
    fleet.assign([1, 2, 3, 4], at: here, reach: .locality)
    #expect(routes(fleet, 4) == [100, 100, 100, 100])
    #expect(fleet.assignment == assignment + 1)
  }

  @Test("A secretary in the follower's locality is preferred unless another one's path is clearly shorter")
  func reachingFar() {
    var fleet = fleet([(80, [1, 1]), (1, [80, 10])], localities: [1, 0])
    let localities = ContiguousArray<Locality?>([0, 1, 1].map { Locality($0) })
    fleet.assign([1, 2], at: localities, reach: .group)
    #expect(routes(fleet, 2) == [100, 101])
    fleet.assign([1, 2], at: localities, reach: .locality)
    #expect(routes(fleet, 2) == [100, 100])
  }
}
