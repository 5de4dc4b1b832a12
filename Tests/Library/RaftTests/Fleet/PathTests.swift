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
    message.survey.paths = [Enlistment.Path(member: n(1), roundTrip: TimeSpan(nanoseconds: .max))]
    #expect(!Message.enlistment(message).isPlausible)
  }
}
