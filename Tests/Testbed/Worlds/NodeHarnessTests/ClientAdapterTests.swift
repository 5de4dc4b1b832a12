import Foundation
import Raft
import RaftKeyValue
import Synchronization
import Testing

@testable import RaftNodeHarness

@Suite struct ClientAdapterTests {
  @Test func theStackDoesNotGrowWithEachReply() {
    let depths = Mutex<Set<Int>>([])
    let receiver = ReplyReceiver()
    receiver.set { _, _, _ in
      let depth = Thread.callStackReturnAddresses.count
      depths.withLock { _ = $0.insert(depth) }
    }
    let reply = ClientReply(client: ClientID(1), sequence: SequenceNumber(1), outcome: .busy, role: .leader)
    for _ in 0..<10 { receiver.deliver(reply, from: NodeID(0), leader: nil) }
    #expect(depths.withLock { $0.count } == 1)
  }
}
