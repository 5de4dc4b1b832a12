import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftRuntime

/// The routing of replies, and the tracking of forwarded requests.
struct ClientBookkeepingTests {
  private func begin(_ client: UInt64, _ node: NodeID, _ forwarding: inout Forwarding<Store>) -> SequenceNumber {
    let request = ClientRequest(sessionless: .delete(Key("k")), consistency: .linearizable)
    return forwarding.begin(request, for: ClientAddress(client), to: node, at: .zero)
  }

  private func end(_ number: SequenceNumber, _ node: NodeID, _ forwarding: inout Forwarding<Store>) -> ClientAddress? {
    forwarding.end(reply(.sessionless, number), by: node)?.client
  }

  private func reply(_ client: ClientID, _ number: SequenceNumber) -> ClientReply {
    ClientReply(client: client, sequence: number, outcome: .done(.stored), role: .leader)
  }

  @Test func aReplyForAnEarlierIncarnationOrFromAnotherNodeMatchesNothing() {
    var earlier = Forwarding<Store>(start: 1)
    let old = begin(1, NodeID(1), &earlier)
    var now = Forwarding<Store>(start: 2)
    let new = begin(2, NodeID(1), &now)
    #expect(old != new)
    #expect(end(old, NodeID(1), &now) == nil)
    #expect(end(new, NodeID(2), &now) == nil)
    #expect(end(new, NodeID(1), &now) == ClientAddress(2))
  }

  @Test func forwardedRequestsCompleteOnceAndInAnyOrder() {
    var forwarding = Forwarding<Store>(start: 5)
    let clients = (0..<3).map { ClientAddress(UInt64($0)) }
    let numbers = clients.indices.map { begin(UInt64($0), NodeID(1), &forwarding) }
    #expect(Set(numbers).count == 3)
    #expect(end(numbers[1], NodeID(1), &forwarding) == clients[1])
    #expect(end(numbers[1], NodeID(1), &forwarding) == nil)
    #expect(end(SequenceNumber(0), NodeID(1), &forwarding) == nil)
    #expect(end(SequenceNumber(numbers[2].rawValue + 1), NodeID(1), &forwarding) == nil)
    #expect(end(numbers[0], NodeID(1), &forwarding) == clients[0])
    #expect(end(numbers[2], NodeID(1), &forwarding) == clients[2])
    #expect(forwarding.waiting == 0)
  }

  @Test func requestsToALostNodeEndUnknownAndOthersContinue() {
    var forwarding = Forwarding<Store>(start: 5)
    let lost = begin(1, NodeID(1), &forwarding)
    let kept = begin(2, NodeID(2), &forwarding)
    let toLost = forwarding.giveUp { node, _ in node == NodeID(1) }
    #expect(toLost.map(\.client) == [ClientAddress(1)])
    #expect(end(lost, NodeID(1), &forwarding) == nil)
    let late = forwarding.giveUp { _, deadline in deadline <= .zero + Forwarding<Store>.timeout }
    #expect(late.map(\.client) == [ClientAddress(2)])
    #expect(end(kept, NodeID(2), &forwarding) == nil)
  }

  @Test func sessionRequestsKeepTheirSequenceNumbersAndARetryReplacesTheOriginal() {
    var forwarding = Forwarding<Store>(start: 5)
    let request = ClientRequest(
      client: ClientID(7), sequence: SequenceNumber(3), operation: .delete(Key("k")), consistency: .linearizable)
    #expect(forwarding.begin(request, for: ClientAddress(1), to: NodeID(1), at: .zero) == SequenceNumber(3))
    #expect(forwarding.begin(request, for: ClientAddress(2), to: NodeID(2), at: .zero) == SequenceNumber(3))
    #expect(forwarding.waiting == 1)
    let answer = reply(ClientID(7), SequenceNumber(3))
    #expect(forwarding.end(answer, by: NodeID(1)) == nil, "the second attempt went elsewhere")
    #expect(forwarding.end(reply(ClientID(8), SequenceNumber(3)), by: NodeID(2)) == nil)
    #expect(forwarding.end(answer, by: NodeID(2))?.client == ClientAddress(2))
    #expect(forwarding.end(answer, by: NodeID(2)) == nil && forwarding.waiting == 0)
    // An abandoned request is forgotten completely.
    _ = forwarding.begin(request, for: ClientAddress(1), to: NodeID(1), at: .zero)
    #expect(forwarding.giveUp { _, _ in true }.count == 1)
    #expect(forwarding.end(answer, by: NodeID(1)) == nil && forwarding.waiting == 0)
  }

  @Test func backoffGrowsToACapAndResetsOnSuccess() {
    var backoff = Backoff()
    var random = RandomSource(seed: 3)
    #expect(backoff.isOver(at: .zero))
    var now = Instant.zero
    var spans: [TimeSpan] = []
    for _ in 0..<12 {
      backoff.fail(at: now, &random)
      #expect(!backoff.isOver(at: now))
      spans.append(backoff.until - now)
      now = backoff.until
      #expect(backoff.isOver(at: now))
    }
    #expect(spans[0] <= Backoff.shortest)
    #expect(spans.allSatisfy { $0 <= Backoff.longest })
    #expect(spans[11] >= Backoff.longest / 2)
    backoff.succeed()
    #expect(backoff.isOver(at: .zero))
  }
}
