import RaftKeyValue

/// A key or a value.
protocol ByteString: Sendable {
  /// Calls a closure with the bytes.
  func withBytes<Result>(_ look: (UnsafeBufferPointer<UInt8>) -> Result) -> Result
  /// Equivalent to `==`, which is many times slower for arrays.
  func hasSameBytes(as other: Self) -> Bool
}

extension Key: ByteString {
  func hasSameBytes(as other: Key) -> Bool { self == other }
}

extension [UInt8]: ByteString {
  func withBytes<Result>(_ look: (UnsafeBufferPointer<UInt8>) -> Result) -> Result { withUnsafeBufferPointer(look) }
}

extension ByteString {
  /// A 64-bit hash that costs one widening multiplication per eight bytes.
  var quickHash: UInt64 {
    withBytes { bytes in
      let raw = UnsafeRawBufferPointer(bytes)
      var hash = 0x9E37_79B9_7F4A_7C15 ^ UInt64(raw.count)
      var offset = 0
      while offset + 8 <= raw.count {
        hash = Self.fold(hash, UInt64(littleEndian: raw.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
        offset += 8
      }
      var tail: UInt64 = 0
      while offset < raw.count {
        tail = tail << 8 | UInt64(raw[offset])
        offset += 1
      }
      return Self.fold(hash, tail)
    }
  }

  @inline(__always)
  private static func fold(_ hash: UInt64, _ word: UInt64) -> UInt64 {
    let product = (hash ^ word ^ 0xA076_1D64_78BD_642F).multipliedFullWidth(by: 0xE703_7ED1_A0B4_28DB ^ hash)
    return product.high ^ product.low &+ word
  }
}
