import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Sorting by words") struct RadixSortTests {
  /// The masks leave none, an odd and an even number of bytes that differ: after an odd number the result lies in the spare memory.
  @Test(arguments: [0, 1, 256, 257, 3_000], [0, 0xFF, 0x0F00_0000_0000_00F0, 0x8001_0000_0100_0000, UInt64.max])
  func agreesWithTheStandardLibrary(count: Int, mask: UInt64) {
    var random = RandomSource(seed: 1)
    var elements = (0..<count).map { (word: random.next() | ~mask, place: $0) }
    let expected = elements.sorted { $0 < $1 }
    elements.withUnsafeMutableBufferPointer { $0.sort(byWord: { $0.word }) }
    #expect(elements.map(\.word) == expected.map(\.word))
    #expect(elements.map(\.place) == expected.map(\.place))
  }
}
