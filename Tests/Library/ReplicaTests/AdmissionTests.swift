import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Admission of writes") struct AdmissionTests {
  /// Offers a leader four writes for each that its disk completes, for eight seconds; returns each client's outcome, if any.
  private func overload(maximumQueueing: TimeSpan?) throws -> (outcomes: [ClientReply.Outcome], pending: Int) {
    var settings = ServerSettings()
    settings.maximumQueueing = maximumQueueing
    var group = try ServerGroup(1, settings: settings)
    group.elect(0)
    var server = group.servers[0]
    var (now, writes, outcomes) = (group.now, [WriteSequence](), [ClientReply.Outcome]())
    for number in 1...3_200 as ClosedRange<UInt64> {
      now = now + .microseconds(2_500)
      let request = ClientRequest(
        client: ClientID(number), sequence: SequenceNumber(1), operation: .put(Key("k"), [1]),
        consistency: .linearizable)
      server.receive(request, from: ClientAddress(number), at: now)
      if number % 4 == 0 { server.writesCompleted(through: writes.removeFirst(), at: now) }
      server.recordQueues(disk: .milliseconds(10 * Int64(writes.count)), at: now) { _ in .zero }
      server.endTurn(at: now)
      writes += server.effects.writes.map(\.sequence)
      outcomes += server.effects.replies.map(\.reply.outcome)
      server.effects.removeAll()
    }
    return (outcomes, server.writes.count)
  }

  @Test func aLeaderRejectsWithAHintWhatWouldQueueTooLong() throws {
    let (outcomes, pending) = try overload(maximumQueueing: .milliseconds(400))
    #expect(outcomes.count { $0 == .done(.stored) } == 800)
    #expect(outcomes.count { $0 == .overloaded(retryAfter: .milliseconds(200)) } == 2_400 - pending)
    // 100 writes/s for 400 ms.
    #expect(pending <= 45)
  }

  @Test func aRetryWaitsForTheEntryOfItsFirstAttempt() throws {
    var group = try ServerGroup()
    group.elect(0)
    let before = group.servers[0].lastIndex
    for sequence in [1, 2] as [UInt64] {
      for _ in 0..<2 {
        for client in [1, 2] as [UInt64] { group.ask(0, .put(Key("k"), [1]), client: client, sequence: sequence) }
        group.now = group.now + .milliseconds(500)
      }
      group.deliver()
      #expect(group.outcomes(sequence, client: 1) == [.done(.stored)])
      #expect(group.outcomes(sequence, client: 2) == [.done(.stored)])
    }
    #expect(group.servers[0].lastIndex == before + 4)
  }

  @Test func withoutALimitEverythingQueues() throws {
    let (outcomes, pending) = try overload(maximumQueueing: nil)
    #expect(outcomes.count == 800 && pending == 2_400)
  }
}
