/// Builds an encoding in a buffer whose size is known beforehand.
package struct ByteWriter: Sendable {
  package private(set) var result: [UInt8] = []

  package init(capacity: Int) { result.reserveCapacity(capacity) }

  /// Drops consumed bytes from the front.
  package mutating func removeFirst(_ count: Int) { result.removeFirst(count) }

  package mutating func byte(_ value: UInt8) { result.append(value) }

  /// Writes bytes without a length prefix.
  package mutating func raw(_ value: [UInt8]) { result.append(contentsOf: value) }

  /// LEB128: seven bits per byte, least significant first, with the top bit set on all bytes but the last.
  package mutating func varint(_ value: UInt64) { result.append(varint: value) }

  /// A zigzag-encoded varint, in which small negative numbers stay short.
  package mutating func signedVarint(_ value: Int64) { varint(ByteWriter.zigzag(value)) }

  /// Writes length-prefixed bytes.
  package mutating func bytes(_ value: [UInt8]) {
    varint(UInt64(value.count))
    result.append(contentsOf: value)
  }

  /// Writes length-prefixed bytes from a buffer.
  package mutating func bytes(_ value: UnsafeBufferPointer<UInt8>) {
    varint(UInt64(value.count))
    result.append(contentsOf: value)
  }

  /// Writes a presence byte, then the bytes if there are any.
  package mutating func optionalBytes(_ value: [UInt8]?) {
    byte(value == nil ? 0 : 1)
    if let value { bytes(value) }
  }

  /// Writes eight bytes, little-endian.
  package mutating func word(_ value: UInt64) {
    for shift in stride(from: UInt64(0), to: 64, by: 8) { result.append(UInt8(truncatingIfNeeded: value >> shift)) }
  }

  package static func zigzag(_ value: Int64) -> UInt64 { UInt64(bitPattern: (value << 1) ^ (value >> 63)) }

  package static func size(ofVarint value: UInt64) -> Int { max(1, (70 - value.leadingZeroBitCount) / 7) }

  package static func size(ofSignedVarint value: Int64) -> Int { size(ofVarint: zigzag(value)) }

  package static func size(ofBytes value: [UInt8]) -> Int { size(ofVarint: UInt64(value.count)) + value.count }

  package static func size(ofOptionalBytes value: [UInt8]?) -> Int { 1 + (value.map(size(ofBytes:)) ?? 0) }
}

extension [UInt8] {
  /// Appends a number as ``ByteWriter/varint(_:)`` does.
  package mutating func append(varint value: UInt64) {
    var rest = value
    while rest >= 0x80 {
      append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    append(UInt8(truncatingIfNeeded: rest))
  }
}
