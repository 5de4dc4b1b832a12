import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

/// Read index requests on their way up a feed tree.
@Suite struct MergedRequestTests {
  typealias Fed = ObserverServerTests.Fed
  private let leader = NodeID(1)

  private func request(_ id: UInt64, from child: UInt32, _ fed: inout Fed) {
    fed.hear(.readIndexRequest(ReadIndexRequest(term: Term(1), id: ReadID(id))), from: NodeID(child))
  }

  /// Each response as its receiver, ID and index.
  private func responses(_ fed: Fed) -> [[UInt64?]] {
    fed.sent.compactMap { envelope in
      guard case .readIndexResponse(let response) = envelope.message else { return nil }
      return [UInt64(envelope.to.rawValue), response.id.rawValue, response.index?.rawValue]
    }
  }

  private func requestTargets(_ fed: Fed) -> [NodeID] {
    fed.sent.compactMap { if case .readIndexRequest = $0.message { $0.to } else { nil } }
  }

  private func wait(_ span: TimeSpan, _ fed: inout Fed) {
    fed.now = fed.now + span
    fed.server.advance(to: fed.now)
    fed.settle()
  }

  @Test func requestsShareOneThatIsSentAfterTheyArrived() {
    var fed = Fed()
    request(7, from: 200, &fed)
    request(8, from: 200, &fed)
    request(3, from: 201, &fed)
    #expect(fed.questions.count == 1 && fed.server.nextDeadline == fed.now + .milliseconds(5))
    wait(.milliseconds(5), &fed)
    fed.answer(fed.questions[0], LogIndex(4))
    #expect(responses(fed) == [[200, 7, 4]])
    // The index need not be applied here.
    fed.answer(fed.questions[1], LogIndex(9))
    #expect(fed.questions.count == 2 && responses(fed) == [[200, 7, 4], [200, 8, 9], [201, 3, 9]])
  }

  @Test func aRejectionIsPassedOnAndAnUnknownResponseIsNot() {
    var fed = Fed()
    request(7, from: 200, &fed)
    fed.answer(ReadID(fed.questions[0].rawValue + 1), LogIndex(4))
    fed.answer(ReadID(fed.questions[0].rawValue - 1), LogIndex(4))
    #expect(responses(fed).isEmpty)
    fed.answer(fed.questions[0], nil)
    #expect(responses(fed) == [[200, 7, nil]])
  }

  @Test(arguments: [true, false]) func onlyASourceThatMergesIsAskedAndOnlyWhileItReplies(merges: Bool) {
    var fed = Fed()
    var keepalive = FeedEntries(
      stream: fed.stream, term: Term(2), previous: LogPosition(index: fed.index, term: Term(1)), entries: [],
      leader: leader)
    keepalive.progress = FeedProgress(depth: 2, isCatchingUp: false)
    keepalive.progress.mergesReads = merges
    fed.hear(.feedEntries(keepalive))
    fed.ask(1, .linearizable)
    fed.settle()
    wait(.milliseconds(300), &fed)
    #expect(requestTargets(fed) == (merges ? [ObserverServerTests.source, leader] : [leader]))
  }

  @Test func aFollowerHasAtMostOneRequestPerInterval() throws {
    var settings = ServerSettings()
    settings.servesFollowerReads = true
    var group = try ServerGroup(settings: settings)
    group.elect(0)
    for client in 1...20 as ClosedRange<UInt64> { group.ask(1, .get(Key("k")), client: client, sequence: 1) }
    #expect(group.mailbox.count == 1)
    group.deliver()
    #expect(group.replies.count { $0.reply.outcome == .done(.value(nil)) } == 20)
  }
}
