import Raft
import Testing

@testable import RaftVerification

@Suite struct ByteInternerTests {
  @Test func equalStringsHaveOneNumberAndOthersTheNextOne() {
    var random = RandomSource(seed: 1)
    var (interner, model) = (ByteInterner(), [[UInt8]: Int32]())
    for _ in 0..<5_000 {
      let bytes =
        [UInt8](repeating: 0, count: Int(random.next(below: 70)))
        + (0..<random.next(below: 3)).map { _ in
          UInt8(random.next(below: 4))
        }
      if model[bytes] == nil { model[bytes] = Int32(model.count) }
      #expect(bytes.withUnsafeBufferPointer { interner.number(of: $0) } == model[bytes])
    }
    #expect(interner.count == model.count)
    #expect(model.allSatisfy { interner[Int($0.value)] == $0.key })
  }
}
