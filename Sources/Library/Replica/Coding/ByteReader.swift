/// Decodes untrusted bytes.
package struct ByteReader {
  private let source: [UInt8]
  private let range: Range<Int>
  /// The index of the next byte in `source`.
  private var next: Int

  package init(_ source: [UInt8]) { self.init(source, in: 0..<source.count) }

  /// Reads a part of `source`, which must contain `range`.
  package init(_ source: [UInt8], in range: Range<Int>) {
    precondition(range.upperBound <= source.count, "a reader's range is out of bounds")
    self.source = source
    next = range.lowerBound
    self.range = range
  }

  package var remaining: Int { range.upperBound - next }
  /// The number of bytes read. Error offsets are relative to the start of the range, not of `source`.
  package var offset: Int { next &- range.lowerBound }

  package mutating func byte() throws(CodingError) -> UInt8 {
    guard next < range.upperBound else { throw .truncated(at: offset) }
    defer { next += 1 }
    return source[next]
  }

  package mutating func varint() throws(CodingError) -> UInt64 {
    let start = offset
    var value: UInt64 = 0
    var shift: UInt64 = 0
    while true {
      let digit = try byte()
      // The tenth byte holds only one bit, and a final zero byte is not canonical.
      if shift == 63, digit > 1 { throw .malformedNumber(at: start) }
      value |= UInt64(digit & 0x7F) << shift
      if digit < 0x80 {
        if digit == 0, shift > 0 { throw .malformedNumber(at: start) }
        return value
      }
      shift += 7
    }
  }

  package mutating func signedVarint() throws(CodingError) -> Int64 {
    let value = try varint()
    return Int64(bitPattern: value >> 1) ^ -Int64(value & 1)
  }

  // Bytes are copied by pointer: a slice would retain the source.
  package mutating func bytes() throws(CodingError) -> [UInt8] {
    let part = try skip(try varint())
    return source.withUnsafeBufferPointer { Array(UnsafeBufferPointer(rebasing: $0[part])) }
  }

  /// Reads a length, and passes that many bytes to `make` to copy.
  @inline(__always)
  package mutating func withBytes<Value>(_ make: (UnsafeBufferPointer<UInt8>) -> Value) throws(CodingError) -> Value {
    let part = try skip(try varint())
    return source.withUnsafeBufferPointer { make(UnsafeBufferPointer(rebasing: $0[part])) }
  }

  /// The next bytes, without a copy.
  package mutating func slice(of count: UInt64) throws(CodingError) -> ArraySlice<UInt8> {
    let part = try skip(count)
    return source[part]
  }

  /// Skips bytes, and returns their range in `source`.
  private mutating func skip(_ count: UInt64) throws(CodingError) -> Range<Int> {
    guard count <= UInt64(remaining) else { throw .truncated(at: offset) }
    defer { next += Int(count) }
    return next..<next + Int(count)
  }

  package mutating func optionalBytes() throws(CodingError) -> [UInt8]? {
    let flag = try byte()
    switch flag {
    case 0: return nil
    case 1: return try bytes()
    default: throw .unknownKind(flag)
    }
  }

  package mutating func word() throws(CodingError) -> UInt64 {
    var value: UInt64 = 0
    for shift in stride(from: UInt64(0), to: 64, by: 8) { value |= UInt64(try byte()) << shift }
    return value
  }

  package func expectEnd() throws(CodingError) {
    if remaining > 0 { throw .trailingBytes(remaining) }
  }
}
