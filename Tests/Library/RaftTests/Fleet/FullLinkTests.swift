import Testing

@testable import Raft

/// What a leader sends when its links are slow or full.
@Suite struct FullLinkTests {
  private let large = String(repeating: "x", count: 40_000)

  @Test("Followers stay with their secretary while direct heartbeats are unanswered too")
  func stalledLink() throws {
    var elastic = ElasticGroup(voters: 5)
    elastic.hire()
    elastic.begin()
    elastic.isLost = { $0.receiver == n(0) }
    try elastic.propose("a")
    elastic.run(for: .milliseconds(600))
    #expect(elastic.group[0].counters.relaysTakenOver == 0)
    #expect(elastic.group[0].fleetAtWork.count == 1)
    #expect(elastic.appends.allSatisfy { $0.sender == n(100) })
  }

  @Test("Followers that move to a secretary share one copy of the entries in flight")
  func moving() throws {
    var elastic = ElasticGroup(voters: 5)
    elastic.begin()
    elastic.isLost = { if case .appendAccepted = $0.message { true } else { false } }
    for _ in 0..<3 { try elastic.propose(large) }
    elastic.deliverAll()
    elastic.hire()
    elastic.run(for: .milliseconds(1))
    try elastic.propose("a")
    elastic.run(for: .milliseconds(1))
    elastic.isLost = { _ in false }
    elastic.run(for: .seconds(1))
    #expect(elastic.batches.flatMap(\.batch.append.entries).count == 4)
    #expect(elastic.group.commands(4).count == 4)
  }

  @Test("A large feed that has not reached a secretary is not sent again for each enlistment")
  func feedBackoff() throws {
    var elastic = ElasticGroup(voters: 3)
    let secretary = elastic.hire(1)
    elastic.begin()
    elastic.observe([secretary, n(1)])
    try elastic.propose("a")
    elastic.run(for: .seconds(1))
    elastic.isLost = { if case .relayAppend = $0.message { true } else { false } }
    elastic.seen = []
    for _ in 0..<3 { try elastic.propose(large) }
    elastic.run(for: .seconds(2))
    // The original, a copy at the next enlistment, and another after one election timeout.
    let sent = elastic.batches.reduce(0) { $0 + $1.batch.append.entries.count }
    #expect(sent > 3 && sent <= 9)
  }

  @Test("A burst is split into messages that heartbeats can overtake, and all of them leave in the same turn")
  func splitting() throws {
    var elastic = ElasticGroup(voters: 3)
    elastic.begin()
    elastic.isLost = { if case .appendAccepted = $0.message { true } else { false } }
    let command = bytes(large)
    try elastic.with(0) { node, _ in
      for _ in 0..<4 { _ = try node.propose(command) }
    }
    elastic.deliverAll()
    let counts = elastic.appends.filter { $0.to == n(1) }.map(\.message.entries.count)
    #expect(counts == [1, 1, 1, 1])
  }
}
