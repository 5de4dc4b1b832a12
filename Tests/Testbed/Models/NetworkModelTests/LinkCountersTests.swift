import Testing

@testable import RaftNetworkModel

@Suite("Link counters") struct LinkCountersTests {
  @Test("A sum includes every counter")
  func sum() {
    var left = LinkCounters()
    (left.messages, left.bytes, left.lost, left.overflowed) = (1, 2, 3, 4)
    (left.retransmitted, left.duplicated, left.blocked) = (5, 6, 7)
    let sum = left + left + LinkCounters()
    // Uses reflection, so that a new field cannot be left out of the sum.
    let counts = Mirror(reflecting: sum).children.map { $0.value as? UInt64 }
    #expect(counts == [2, 4, 6, 8, 10, 12, 14])
  }
}
