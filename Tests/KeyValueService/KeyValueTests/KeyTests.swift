import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

/// Compares keys with plain arrays, at lengths on both sides of the inline capacity.
@Suite("Keys") struct KeyTests {
  /// For every length around the inline capacity: all zeros (a short key's padding), and one nonzero byte at each
  /// index.
  private let samples: [[UInt8]] = (0...Key.inlineCapacity + 2).flatMap { length in
    let zeros = [UInt8](repeating: 0, count: length)
    return [zeros] + zeros.indices.map { place in zeros.indices.map { $0 == place ? 0xFF : 0 } }
  }

  @Test func aKeyPreservesItsBytes() {
    for bytes in samples {
      for key in [Key(bytes), bytes.withUnsafeBufferPointer { Key(copying: $0) }] {
        #expect(key.bytes == bytes && key.count == bytes.count && key.withBytes { Array($0) } == bytes)
        #expect(key == Key(bytes) && key.hashValue == Key(bytes).hashValue && key.place == Key(bytes).place)
      }
    }
  }

  @Test func keysAreEqualAndOrderedAsTheirBytesAre() {
    let wrong = samples.flatMap { left in
      samples.filter { right in
        (Key(left) == Key(right)) != (left == right)
          || (Key(left) < Key(right)) != left.lexicographicallyPrecedes(right)
      }
    }
    #expect(wrong.isEmpty)
  }

  @Test func aKeyIsEncodedAndHashedAsItsBytesAre() throws {
    for bytes in samples {
      var (ofKey, ofBytes) = (ByteWriter(capacity: 0), ByteWriter(capacity: 0))
      ofKey.key(Key(bytes))
      ofBytes.bytes(bytes)
      var reader = ByteReader(ofBytes.result)
      #expect(ofKey.result == ofBytes.result && ByteWriter.size(ofKey: Key(bytes)) == ofBytes.result.count)
      #expect(try reader.key().bytes == bytes)
      var hashes = (StableHash(seed: 1), StableHash(seed: 1))
      hashes.0.combine(Key(bytes))
      hashes.1.combine(bytes)
      #expect(hashes.0.value == hashes.1.value)
    }
  }

  @Test(arguments: [0, 9, 10, 1_000_000_000_000_000, 10_000_000_000_000_000, UInt64.max])
  func aNumberFollowsItsPrefix(number: UInt64) {
    #expect(Array("user".utf8).withUnsafeBufferPointer { Key($0, number) } == Key("user\(number)"))
  }

  /// `KeyOrder` relies on this layout to prefetch the bytes.
  @Test func aLongKeyBeginsWithTheAddressOfItsArray() {
    let bytes = [UInt8](repeating: 1, count: Key.inlineCapacity + 1)
    let key = Key(bytes)
    #expect(!key.isInline && Key(Array(bytes.dropLast())).isInline)
    #expect(withUnsafeBytes(of: key) { $0.load(as: Int.self) } == withUnsafeBytes(of: bytes) { $0.load(as: Int.self) })
  }
}
