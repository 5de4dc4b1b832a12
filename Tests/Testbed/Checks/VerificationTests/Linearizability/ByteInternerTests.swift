import Raft
import RaftKeyValue
import Testing

@testable import RaftVerification

@Suite struct ByteInternerTests {
  @Test func equalStringsShareANumberAndNewOnesGetTheNext() {
    var random = RandomSource(seed: 1)
    var (interner, model) = (ByteInterner<Key>(), [[UInt8]: Int32]())
    for _ in 0..<5_000 {
      let bytes =
        [UInt8](repeating: 0, count: Int(random.next(below: 70)))
        + (0..<random.next(below: 3)).map { _ in
          UInt8(random.next(below: 4))
        }
      if model[bytes] == nil { model[bytes] = Int32(model.count) }
      #expect(interner.number(of: Key(bytes)) == model[bytes])
    }
    #expect(interner.strings.count == model.count)
    #expect(model.allSatisfy { interner.strings[Int($0.value)].bytes == $0.key })
  }
}
