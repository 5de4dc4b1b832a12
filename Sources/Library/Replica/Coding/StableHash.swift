import Raft

/// A 64-bit hash that is the same in every process and on every machine, unlike `Swift.Hasher`.
///
/// Input is read in little-endian 64-bit words. Each is mixed in by XOR, multiplication by an odd constant, and
/// rotation. All three are bijections, so two inputs of equal length that differ in a single word never collide. It is
/// not a cryptographic hash: it detects accidental differences, not attacks.
package struct StableHash: Sendable {
  private var state: UInt64

  /// An empty hash; different seeds give unrelated hashes.
  package init(seed: UInt64) { state = RandomSource.mix(seed &+ 0x9E37_79B9_7F4A_7C15) }

  /// The hash of the input so far.
  package var value: UInt64 { RandomSource.mix(state) }

  package mutating func combine(_ word: UInt64) {
    let product = (state ^ word) &* 0x9FB2_1C65_1E98_DF25
    state = (product << 29) | (product >> 35)
  }

  /// Hashes the length and the bytes.
  package mutating func combine(_ bytes: [UInt8]) { combine(bytes, in: bytes.indices) }

  /// Hashes the length and the bytes from an offset on.
  package mutating func combine(_ bytes: [UInt8], from start: Int) { combine(bytes, in: start..<bytes.count) }

  /// Hashes the length and the bytes of a slice.
  package mutating func combine(_ bytes: [UInt8], in range: Range<Int>) {
    bytes.withUnsafeBytes { combine(UnsafeRawBufferPointer(rebasing: $0[range])) }
  }

  /// Hashes the length and the bytes of a key.
  package mutating func combine(_ buffer: UnsafeRawBufferPointer) {
    combine(UInt64(buffer.count))
    var offset = 0
    while offset + 8 <= buffer.count {
      combine(UInt64(littleEndian: buffer.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
      offset += 8
    }
    if offset < buffer.count {
      var last: UInt64 = 0
      for index in (offset..<buffer.count).reversed() { last = last << 8 | UInt64(buffer[index]) }
      combine(last)
    }
  }

  package mutating func combine(_ bytes: [UInt8]?) {
    combine(bytes == nil ? 0 : 1 as UInt64)
    if let bytes { combine(bytes) }
  }
}
