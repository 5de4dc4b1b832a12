/// The CRC-32 of zlib, gzip and PNG (IEEE 802.3, reflected, polynomial EDB88320), sixteen bytes at a time.
///
/// It detects accidental corruption, not tampering. Every language's standard library can reproduce it (`zlib.crc32` in
/// Python), and it is cheap compared with formatting a row.
package struct CRC32: Hashable, Sendable {
  private var state: UInt32 = 0xFFFF_FFFF

  /// The checksum of no bytes.
  package init() {}

  /// The checksum of the bytes so far.
  package var value: UInt32 { ~state }

  /// Eight hexadecimal digits.
  package var hexadecimal: String {
    let digits = String(value, radix: 16)
    return String(repeating: "0", count: 8 - digits.count) + digits
  }

  /// Adds bytes to the checksum.
  package mutating func update(_ bytes: UnsafeRawBufferPointer) {
    var crc = state
    CRC32.tables.withUnsafeBufferPointer { table in
      /// The contribution of four bytes that are followed by `others` more.
      @inline(__always) func effect(_ word: UInt32, followedBy others: Int) -> UInt32 {
        table[(others + 3) * 256 + Int(word & 0xFF)] ^ table[(others + 2) * 256 + Int(word >> 8 & 0xFF)]
          ^ table[(others + 1) * 256 + Int(word >> 16 & 0xFF)] ^ table[others * 256 + Int(word >> 24)]
      }
      @inline(__always) func word(_ index: Int) -> UInt32 {
        UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: index, as: UInt32.self))
      }
      var index = 0
      while index + 16 <= bytes.count {
        // These lookups do not depend on the previous iteration.
        let rest =
          effect(word(index + 4), followedBy: 8) ^ effect(word(index + 8), followedBy: 4)
          ^ effect(word(index + 12), followedBy: 0)
        crc = rest ^ effect(word(index) ^ crc, followedBy: 12)
        index += 16
      }
      while index < bytes.count {
        crc = crc >> 8 ^ table[Int((crc ^ UInt32(bytes[index])) & 0xFF)]
        index += 1
      }
    }
    state = crc
  }

  /// Adds bytes to the checksum.
  package mutating func update(_ bytes: [UInt8]) { bytes.withUnsafeBytes { update($0) } }

  /// Sixteen tables of 256: the effect of a byte that is followed by 0 to 15 others.
  private static let tables: [UInt32] = {
    var tables = [UInt32](repeating: 0, count: 16 * 256)
    for byte in 0..<256 {
      var crc = UInt32(byte)
      for _ in 0..<8 { crc = crc & 1 == 1 ? crc >> 1 ^ 0xEDB8_8320 : crc >> 1 }
      tables[byte] = crc
    }
    for index in 256..<tables.count {
      let shorter = tables[index - 256]
      tables[index] = shorter >> 8 ^ tables[Int(shorter & 0xFF)]
    }
    return tables
  }()
}
