import Testing

@testable import Raft

/// Replication through secretaries: rules L1 to L8 and R7 of the elastic protocol, as a group sees them.
@Suite struct RelayTests {
  private func group(_ change: (inout Settings) -> Void = { _ in }) -> ElasticGroup {
    var group = ElasticGroup(voters: 5, change: change)
    group.hire()
    group.begin()
    return group
  }

  @Test("An entry leaves the leader once, and the secretary sends it to every follower")
  func oneCopy() throws {
    var elastic = group()
    try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.batches.count == 1)
    #expect(elastic.batches[0].batch.targets.map(\.node) == (1...4).map { n($0) })
    #expect(elastic.appends.count == 4)
    #expect(elastic.appends.allSatisfy { $0.sender == n(100) })
    #expect(elastic.group[0].commitIndex == LogIndex(2))
    // Followers learn of the commit immediately, from an empty batch.
    #expect((1...4).allSatisfy { elastic.group[$0].commitIndex == LogIndex(2) })
    #expect(elastic.group.violations.isEmpty)
  }

  @Test("Followers in another locality are served directly, unless secretaries reach the whole group")
  func reach() throws {
    for reach in Settings.RelayReach.allCases {
      var elastic = ElasticGroup(voters: 5, localities: [0, 1, 1, 2, 2]) { $0.relayReach = reach }
      elastic.hire(1)
      elastic.begin()
      try elastic.propose("a")
      elastic.run(for: .milliseconds(1))
      let direct = elastic.appends.filter { $0.sender == n(0) }.map(\.to)
      #expect(direct == (reach == .locality ? [n(3), n(4)] : []))
      #expect(elastic.batches.count == 1)
    }
  }

  @Test("After a notice, others take over a secretary's followers before it leaves, and nothing is sent twice")
  func retirement() throws {
    var elastic = group()
    elastic.secretaries[0].retire(at: elastic.now)
    elastic.settleSecretary(0)
    elastic.deliverAll()
    #expect(elastic.group.members[0].events.contains(.secretaryRetiring(n(100))))
    elastic.silent = [n(100)]
    elastic.seen = []
    try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.appends.map(\.to) == (1...4).map { n($0) })
    #expect(elastic.appends.allSatisfy { $0.sender == n(0) })
    #expect(elastic.group[0].commitIndex == LogIndex(2))
  }

  @Test("The leader bypasses a silent secretary within the relay timeout, and no follower campaigns")
  func takeOver() throws {
    var elastic = group()
    // The secretary was last heard from at its last enlistment, at most one interval ago.
    elastic.silent = [n(100)]
    try elastic.propose("a")
    let timeout = elastic.group.settings.relayTimeout
    elastic.run(for: timeout - .milliseconds(151))
    #expect(elastic.appends.isEmpty, "until then it may only be slow")
    elastic.run(for: .milliseconds(152))
    #expect(elastic.group[0].commitIndex == LogIndex(2))
    #expect(elastic.group[0].counters.relaysTakenOver == 4)
    elastic.run(for: .seconds(10))
    #expect(elastic.group[0].role == .leader && elastic.group[0].term == Term(1))
    #expect((0...4).allSatisfy { elastic.group.commands($0) == [bytes("a")] })
    #expect(elastic.group.members[0].events.contains(.secretaryLost(n(100))))
  }

  @Test("A secretary that comes back serves again, once the leader trusts the path through it")
  func comeback() throws {
    var elastic = group()
    elastic.silent = [n(100)]
    try elastic.propose("a")
    elastic.run(for: .seconds(1))
    elastic.silent = []
    elastic.run(for: .seconds(3))
    elastic.seen = []
    try elastic.propose("b")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.batches.count == 1 && elastic.appends.count == 4)
  }

  @Test("Another secretary takes over a dead one's followers as soon as they respond, without backoff")
  func successor() throws {
    var elastic = group()
    elastic.hire()
    elastic.run(for: .milliseconds(400))
    elastic.silent = [n(100)]
    try elastic.propose("a")
    elastic.run(for: .milliseconds(600))
    #expect(elastic.group.members[0].events.contains(.secretaryLost(n(100))))
    elastic.seen = []
    try elastic.propose("b")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.batches.map(\.to) == [n(101)])
    #expect(elastic.batches[0].batch.targets.map(\.node) == (1...4).map { n($0) })
    #expect(elastic.appends.allSatisfy { $0.sender == n(101) })
  }

  @Test("Followers whose windows open one after the other are sent the same batch")
  func sharedBatches() throws {
    var elastic = group { $0.maximumInflightMessages = 4 }
    elastic.isLost = { if case .appendAccepted = $0.message { true } else { false } }
    for number in 0..<8 { try elastic.propose("\(number)") }
    elastic.deliverAll()
    let held = elastic.seen.filter { if case .appendAccepted = $0.message { true } else { false } }
    elastic.isLost = { _ in false }
    elastic.seen = []
    // The held responses arrive one at a time.
    for envelope in held {
      elastic.with(0) { node, now in node.receive(envelope, at: now) }
      elastic.deliverAll()
    }
    // Followers whose windows were full at the commit learn of it from a heartbeat.
    elastic.run(for: .milliseconds(200))
    #expect((1...4).allSatisfy { elastic.group.commands($0).count == 8 })
    let entries = elastic.batches.reduce(0) { $0 + $1.batch.append.entries.count }
    #expect(entries <= 8, "\(elastic.batches.map { ($0.batch.append.previous.index, $0.batch.append.entries.count) })")
    #expect(elastic.group.violations.isEmpty && elastic.secretaries[0].counters.gaps == 0)
  }

  @Test("A follower that its secretary cannot reach is served directly; the others are not disturbed")
  func oneLostLink() throws {
    var elastic = group()
    elastic.isLost = { $0.sender == n(100) && $0.receiver == n(3) }
    try elastic.propose("a")
    elastic.run(for: .seconds(1))
    #expect(elastic.group.commands(3) == [bytes("a")])
    elastic.seen = []
    try elastic.propose("b")
    elastic.run(for: .milliseconds(1))
    #expect(elastic.batches[0].batch.targets.map(\.node) == [n(1), n(2), n(4)])
    #expect(elastic.appends.contains { $0.sender == n(0) && $0.to == n(3) })
  }

  @Test("A follower that lost entries gets them again through its secretary")
  func gap() throws {
    var elastic = group()
    elastic.isLost = { $0.sender == n(100) && $0.receiver == n(2) }
    try elastic.propose("a")
    elastic.deliverAll()
    elastic.isLost = { _ in false }
    try elastic.propose("b")
    elastic.run(for: .milliseconds(300))
    #expect(elastic.group.commands(2) == [bytes("a"), bytes("b")])
    #expect(elastic.appends.allSatisfy { $0.sender == n(100) })
  }

  @Test("A secretary starts at the followers' match index, since it overtakes direct appends in flight")
  func overtaking() throws {
    var elastic = ElasticGroup(voters: 5)
    elastic.begin()
    elastic.isLost = { if case .appendEntries = $0.message { $0.via == nil } else { false } }
    try elastic.propose("a")
    elastic.deliverAll()
    let late = elastic.appends
    #expect(late.count == 4)
    elastic.hire()
    elastic.run(for: .milliseconds(1))
    elastic.isLost = { _ in false }
    for text in ["b", "c"] {
      elastic.seen = []
      try elastic.propose(text)
      elastic.run(for: .milliseconds(1))
      #expect(elastic.batches.count == 1)
      #expect(elastic.appends.count == 4 && elastic.appends.allSatisfy { $0.sender == n(100) })
      let rejections = elastic.seen.filter { if case .appendRejected = $0.message { true } else { false } }
      #expect(rejections.isEmpty)
    }
    for append in late {
      elastic.with(append.to.slot) { node, now in
        node.receive(Envelope(from: n(0), to: append.to, message: .appendEntries(append.message)), at: now)
      }
    }
    elastic.run(for: .milliseconds(200))
    #expect((0...4).allSatisfy { elastic.group.commands($0) == [bytes("a"), bytes("b"), bytes("c")] })
    #expect(elastic.group.violations.isEmpty)
  }

  @Test("A turn's proposals are sent once, however many responses arrive between them", arguments: [false, true])
  func oneCopyEachTurn(hasSecretary: Bool) throws {
    var elastic = ElasticGroup(voters: 5)
    if hasSecretary { elastic.hire() }
    elastic.begin()
    elastic.isLost = { if case .appendAccepted = $0.message { true } else { false } }
    try elastic.propose("a")
    elastic.deliverAll()
    let answers = elastic.seen.filter { if case .appendAccepted = $0.message { true } else { false } }
    #expect(answers.count == 4)
    elastic.isLost = { _ in false }
    elastic.seen = []
    try elastic.with(0) { node, now in
      for answer in answers {
        _ = try node.propose(bytes("b"))
        node.receive(answer, at: now)
      }
    }
    elastic.deliverAll()
    #expect(elastic.appends.map(\.message.entries.count) == [4, 4, 4, 4])
    #expect(elastic.batches.count == (hasSecretary ? 1 : 0))
  }

  @Test("A new leader uses the secretaries from its first append")
  func newLeader() throws {
    var elastic = group()
    elastic.group.crash(0)
    elastic.run(for: .seconds(5))
    let leader = try #require(elastic.group.leaders.first)
    #expect(leader != 0)
    #expect(elastic.appends.allSatisfy { $0.sender == n(100) || $0.to == n(0) })
    elastic.seen = []
    _ = try elastic.group.propose(leader, bytes("b"))
    elastic.run(for: .milliseconds(1))
    #expect(elastic.batches.count == 1 && elastic.secretaries[0].leader == n(leader))
    #expect(elastic.appends.allSatisfy { $0.message.term == elastic.group[leader].term })
  }

  @Test("A restarted secretary is not sent what was meant for its previous incarnation")
  func secondLife() throws {
    var elastic = group()
    try elastic.propose("a")
    let old = try #require(
      elastic.group.intercept { if case .relayAppend = $0.message { true } else { false } }.first)
    elastic.secretaries[0] = SecretaryNode(
      id: n(100), incarnation: Incarnation(2), settings: SecretarySettings(locality: Locality(0)),
      contacts: [n(0)], now: elastic.now)
    elastic.secretaries[0].receive(old, at: elastic.now)
    elastic.secretaries[0].endTurn(at: elastic.now)
    #expect(elastic.secretaries[0].messages.isEmpty && elastic.secretaries[0].counters.dropped == 1)
    // The leader learns of the new incarnation and immediately takes over the old one's followers.
    elastic.run(for: .milliseconds(200))
    #expect(elastic.group[0].commitIndex == LogIndex(2))
  }

  @Test("Carried responses reach the leader unchanged and in order")
  func carried() throws {
    var elastic = group { $0.acknowledgements = .carried }
    try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    let answers = elastic.seen.filter { envelope in
      if case .appendAccepted = envelope.message { envelope.to == n(0) } else { false }
    }
    #expect(answers.allSatisfy { $0.receiver == n(100) && $0.via == n(100) })
    let carried = elastic.seen.compactMap { envelope -> [Envelope]? in
      if case .carriedResponses(let message) = envelope.message { message.envelopes } else { nil }
    }
    #expect(carried.flatMap { $0 } == answers, "intact, and in order")
    #expect(elastic.group[0].commitIndex == LogIndex(2))
  }

  @Test("A leader accepts a carried response only from a member and for its own term")
  func forgedCarry() {
    var elastic = group { $0.acknowledgements = .carried }
    func carry(_ from: Int, _ term: UInt64, _ match: UInt64) -> Envelope {
      let said = Message.appendAccepted(AppendAccepted(term: Term(term), round: .zero, match: LogIndex(match)))
      return Envelope(
        from: n(100), to: n(0),
        message: .carriedResponses(
          CarriedResponses(envelopes: [Envelope(from: n(from), to: n(0), message: said, via: n(100))])))
    }
    _ = try? elastic.propose("a")
    _ = elastic.group.intercept { _ in true }
    for forged in [carry(77, 1, 2), carry(1, 0, 2), carry(0, 1, 2)] {
      elastic.with(0) { node, now in node.receive(forged, at: now) }
    }
    #expect(elastic.group[0].commitIndex == LogIndex(1))
  }

  @Test("Windows bound the data in flight through a secretary")
  func windows() throws {
    var elastic = group {
      $0.maximumInflightMessages = 2
      $0.maximumEntriesPerMessage = 1
    }
    elastic.isLost = { if case .appendAccepted = $0.message { true } else { false } }
    for number in 0..<5 { try elastic.propose("\(number)") }
    elastic.deliverAll()
    #expect(elastic.batches.count == 2)
    #expect(elastic.group.violations.isEmpty)
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(1))
    #expect(elastic.group[4].commitIndex == LogIndex(6))
  }
}
