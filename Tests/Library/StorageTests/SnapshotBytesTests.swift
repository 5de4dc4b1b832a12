import Raft
import Testing

@testable import RaftStorage

@Suite("Chunked snapshot bytes") struct SnapshotBytesTests {
  @Test func aSliceIsIndependentOfChunkBoundaries() throws {
    var random = RandomSource(seed: 1)
    for _ in 0..<50 {
      var (content, all) = (SnapshotBytes(), [UInt8]())
      for _ in 0..<random.next(below: 6) {
        let piece = (0..<random.next(below: 9)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        content.append(piece)
        all += piece
      }
      #expect(try content.count == all.count && content.joined == all)
      for offset in Array(0...all.count + 1) + [.max] {
        for limit in [0, 1, 3, 8, 100, .max] {
          #expect(try content.part(from: offset, limit: limit) == Array(all.dropFirst(offset).prefix(limit)))
        }
      }
    }
  }
}
