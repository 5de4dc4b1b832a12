import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Radix sort") struct RadixSortTests {
  /// The masks leave zero, an odd and an even number of differing bytes. After an odd number of passes, the result is
  /// in the scratch buffer.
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
