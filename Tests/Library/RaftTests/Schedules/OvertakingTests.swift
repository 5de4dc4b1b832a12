import Testing

@testable import Raft

/// Hosts prioritize urgent messages, so a heartbeat may arrive, and be acknowledged, before entries that were sent
/// earlier.
@Suite struct OvertakingTests {
  /// A leader that has sent follower 1 an entry, and receives only heartbeat responses.
  private func askAboutProbe() -> (leader: Solo, questions: [AppendEntries]) {
    var leader = Solo(voters: 3, terms: [1, 1])
    leader.lead()
    var sent: [Envelope] = []
    for _ in 0..<5 {
      let beats = leader.timeOut().filter { $0.to == n(1) }.heartbeats
      sent += leader.receive(beaten(2, round: beats.last!.round.rawValue))
    }
    return (leader, sent.filter { $0.to == n(1) }.appends)
  }

  @Test func entriesThatAreOvertakenAreNotSentAgain() {
    var (leader, questions) = askAboutProbe()
    #expect(questions.count >= 3, "nobody asks whether the entry has arrived")
    #expect(questions.allSatisfy { $0.entries.isEmpty && $0.previous == at(2, 1) })
    // The entries finally arrive, followed by all responses in order.
    leader.receive(accepted(2, 3, round: 1))
    #expect(leader.node.commitIndex == LogIndex(3))
    let late = questions.flatMap { leader.receive(accepted(2, 2, round: $0.round.rawValue)) }
    #expect(late.appends.allSatisfy { $0.entries.isEmpty })
  }

  @Test func lostEntriesAreResentAfterTheProbeResponse() throws {
    var (leader, questions) = askAboutProbe()
    let question = try #require(questions.last)
    let again = leader.receive(accepted(2, 2, round: question.round.rawValue)).appends
    #expect(again.map(\.previous) == [at(2, 1)] && again.map(\.entries.count) == [1])
  }

  @Test func onlySmallMessagesAreUrgent() {
    let entries = append(1, after: 0, 0, [1])
    // An empty append probes whether earlier entries have arrived, so it must not overtake them.
    for message in [entries, append(1, after: 0, 0)] { #expect(!message.isUrgent) }
    for message in [beat(1), beaten(1), accepted(1, 1), rejected(1, 1, hint: at(0, 0)), preVote(1, at(0, 0))] {
      #expect(message.isUrgent)
    }
  }
}
