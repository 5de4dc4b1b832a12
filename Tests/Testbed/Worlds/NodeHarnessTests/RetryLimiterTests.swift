import Raft
import RaftKeyValue
import Testing

@testable import RaftNodeHarness

@Suite struct RetryLimiterTests {
  private var limiter = RetryLimiter()

  /// How many of 1,000 clients may send a command to node 0.
  private mutating func admitted(command: UInt64 = 1, atSecond second: Int64 = 0) -> Int {
    (0..<1_000).count { client in
      let request = ClientRequest(
        client: ClientID(.init(client)), sequence: SequenceNumber(command), operation: .get(Key("k")),
        consistency: .linearizable)
      return limiter.admits(request, to: NodeID(0), at: .zero + .seconds(second))
    }
  }

  @Test mutating func onlyRetriesAreLimited() {
    let counts = [admitted(), admitted(), admitted(), admitted(atSecond: 1), admitted(command: 2, atSecond: 1)]
    #expect(counts == [1_000, 16, 0, 16, 1_000])
  }

  @Test mutating func aNewLeaderStartsAfreshAndEachSuccessAdmitsAnother() {
    _ = [admitted(), admitted()]
    limiter.leader = NodeID(0)
    let first = admitted()
    limiter.recordSuccess(of: ClientID(3), at: NodeID(0))
    let next = admitted()
    #expect(first == 64 && next == 1)
  }
}
