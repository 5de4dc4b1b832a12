import Testing

@testable import Raft

/// A relay is judged by what it does, and not by the queue on the leader's connection to it.
@Suite struct RelayFailoverTests {
  @Test("A follower keeps relaying while the leader's messages to it are delayed")
  func queuedHeartbeats() {
    var elastic = ElasticGroup(voters: 5) { $0.followersRelay = true }
    elastic.begin()
    let relays = elastic.group[0].followerRelays
    elastic.isLost = { relays.contains($0.receiver) }
    elastic.run(for: .milliseconds(800))
    #expect(relays.count == 1 && elastic.group[0].followerRelays == relays)
  }

  @Test("A follower that stops enlisting is replaced within the relay timeout")
  func silentFollower() {
    var elastic = ElasticGroup(voters: 5) { $0.followersRelay = true }
    elastic.begin()
    let relays = elastic.group[0].followerRelays
    elastic.isLost = { relays.contains($0.sender) }
    elastic.run(for: elastic.group.settings.relayTimeout)
    #expect(elastic.group[0].followerRelays.count == 1 && elastic.group[0].followerRelays != relays)
  }

  @Test("A removed leader steps down although its relay forwards nothing after the removal")
  func departure() throws {
    var elastic = ElasticGroup(voters: 2)
    elastic.hire()
    elastic.begin()
    elastic.isLost = { if case .relayAppend(let batch) = $0.message { batch.append.entries.isEmpty } else { false } }
    _ = try elastic.with(0) { node, _ in try node.propose(ConfigurationChange([.remove(n(0))])) }
    elastic.run(for: .seconds(1))
    #expect(!elastic.batches.isEmpty && elastic.group[0].role != .leader)
  }

  @Test("A secretary keeps enlisting with a leader whose replies are delayed")
  func queuedReplies() {
    var elastic = ElasticGroup(voters: 5)
    let secretary = elastic.hire()
    elastic.begin()
    elastic.isLost = { $0.receiver == secretary }
    elastic.run(for: .milliseconds(900))
    #expect(elastic.seen.count { $0.isEnlistment && $0.to == n(0) } >= 6)
    #expect(!elastic.group.members[0].events.contains(.secretaryLost(secretary)))
  }

  @Test("A secretary whose enlistments are delayed is kept for as long as it delivers entries")
  func queuedEnlistments() throws {
    var elastic = ElasticGroup(voters: 5)
    let secretary = elastic.hire()
    elastic.begin()
    elastic.isLost = { $0.isEnlistment }
    for _ in 0..<20 {
      try elastic.propose("a")
      elastic.run(for: .milliseconds(50))
    }
    #expect(!elastic.group.members[0].events.contains(.secretaryLost(secretary)))
    elastic.run(for: .seconds(1))
    #expect(elastic.group.members[0].events.contains(.secretaryLost(secretary)))
  }

  @Test("A secretary that keeps timing out is ejected, however short the relay timeout is")
  func flapping() {
    var elastic = ElasticGroup(voters: 5) { $0.relayTimeout = .milliseconds(40) }
    let secretary = elastic.hire()
    elastic.begin()
    elastic.run(for: .seconds(10))
    #expect(elastic.group[0].ejections == [Ejection(node: secretary, duty: .relay)])
  }

  @Test("Rejections of messages ahead of a retransmission show that the relay delivers")
  func retransmissionBehindAQueue() throws {
    var elastic = ElasticGroup(voters: 5)
    let secretary = elastic.hire()
    elastic.begin()
    elastic.isLost = { $0.sender == secretary && $0.receiver == n(2) && !$0.isEnlistment }
    try elastic.propose("a")
    elastic.deliverAll()
    let rejection = AppendRejected(
      term: elastic.group[0].term, round: elastic.group[0].state.round, previous: LogIndex(2),
      hint: elastic.group[2].lastPosition)
    for _ in 0..<20 {
      elastic.with(0) { $0.receive(Envelope(from: n(2), to: n(0), message: .appendRejected(rejection)), at: $1) }
      elastic.run(for: .milliseconds(100))
      #expect(elastic.group[0].relayRoutes[n(2)] == secretary)
    }
    elastic.run(for: .seconds(1))
    #expect(elastic.group.commands(2) == [bytes("a")], "without them, it is served directly")
  }

  @Test("A blank member gets its snapshot, although its route has changed since it rejected an append")
  func blankMemberOnAChangingRoute() {
    var leader = Solo(voters: 1, learners: 1)
    leader.timeOut()
    leader.node.setLocalities([Locality(0), Locality(0)])
    let round = leader.node.state.round
    let secretary = Enlistment(
      incarnation: Incarnation(1), locality: Locality(0), capacity: 8, isRetiring: false, feed: nil)
    leader.receive(.enlistment(secretary), from: 100)
    #expect(leader.node.relayRoutes == [n(1): n(100)] && leader.node.state.round > round)
    for _ in 1...2 {
      let last = leader.node.progress[1].next.previous
      leader.receive(.appendRejected(AppendRejected(term: Term(1), round: round, previous: last, hint: .zero)))
    }
    #expect(leader.events.contains(.snapshotStarted(n(1), last: .zero)))
  }
}

extension Envelope {
  fileprivate var isEnlistment: Bool { if case .enlistment = message { true } else { false } }
}
