import Raft
import RaftNetworkModel
import Testing

/// The order in which messages leave a network interface.
@Suite struct InterfaceQueueTests {
  private typealias Queue = InterfaceQueue<String>

  /// The bytes sent until the named message has been sent; nil if it never is.
  private func bytes(until name: String, in queue: inout Queue) -> Int? {
    var bytes = 0
    while let part = queue.popNext(after: .zero) {
      bytes += part.bytes
      if part.payload == name { return bytes }
    }
    return nil
  }

  @Test(arguments: [1, 3]) func anIdleConnectionWaitsForOneQuotaOfEachBackloggedOne(backlogged: Int) {
    var queue = Queue()
    for connection in 0..<backlogged {
      queue.append("bulk", bytes: 10 << 20, connection: connection, isUrgent: false, ready: .zero)
    }
    queue.append("light", bytes: 100, connection: 9, isUrgent: false, ready: .zero)
    #expect(bytes(until: "light", in: &queue) == backlogged * Queue.connectionQuota + 100)
  }

  @Test func backloggedConnectionsShareEquallyWhateverTheirBacklog() throws {
    var queue = Queue()
    for _ in 0..<100 { queue.append("deep", bytes: 1 << 20, connection: 1, isUrgent: false, ready: .zero) }
    for _ in 0..<1_000 { queue.append("small", bytes: 4_096, connection: 2, isUrgent: false, ready: .zero) }
    queue.append("last", bytes: 4_096, connection: 2, isUrgent: false, ready: .zero)
    let total = try #require(bytes(until: "last", in: &queue))
    #expect(abs(total - 2 * 1_001 * 4_096) <= Queue.connectionQuota)
  }

  @Test func urgentMessagesGoFirstOnceTheyAreReadyAndOthersKeepTheirOrder() {
    var queue = Queue()
    for (name, isUrgent, ready) in [("a", false, 50), ("b", false, 60), ("beat", true, 90), ("late", true, 200)] {
      queue.append(name, bytes: 10, connection: 1, isUrgent: isUrgent, ready: Instant(nanoseconds: Int64(ready)))
    }
    var order: [String?] = []
    while let part = queue.popNext(after: Instant(nanoseconds: 100)) { order.append(part.payload) }
    #expect(order == ["beat", "a", "b", "late"] && queue.isEmpty)
  }

  @Test func aClosedConnectionLosesItsMessagesAndNoOtherDoes() {
    var queue = Queue()
    queue.append("lost", bytes: 1 << 20, connection: 1, isUrgent: false, ready: .zero)
    queue.append("kept", bytes: 100, connection: 2, isUrgent: false, ready: .zero)
    _ = queue.popNext(after: .zero)
    queue.removeAll(of: 1)
    #expect(queue.waitingBytes == 100 && bytes(until: "kept", in: &queue) == 100)
  }

  @Test func aMessageOnAnIdleConnectionWaitsForOneQuotaOfEachOther() {
    var queue = InterfaceQueue<Int>()
    for connection in 0..<2 { queue.append(0, bytes: 1 << 20, connection: connection, isUrgent: false, ready: .zero) }
    #expect(queue.bytesAhead(on: 0) == 2 << 20)
    #expect(queue.bytesAhead(on: 7) == 2 * InterfaceQueue<Int>.connectionQuota)
  }
}
