/// Decodes the body of a frame, which is untrusted input.
///
/// A number past the end reads as zero, so that fixed-size fields need no check each. ``finish()`` then throws, and so does any
/// check that fails before it.
@usableFromInline
package struct WireReader {
  @usableFromInline let base: UnsafeRawPointer
  @usableFromInline var end: Int
  @usableFromInline package var offset: Int
  /// The offset of this reader's first byte within the frame, for error positions.
  @usableFromInline let origin: Int
  @usableFromInline package let limits: FrameLimits
  /// The size of the first number that ran past the end, and the bytes that were left for it.
  @usableFromInline var overrun: (needed: Int, present: Int)?

  @inlinable @inline(__always)
  package init(_ body: UnsafeRawBufferPointer, origin: Int, limits: FrameLimits) {
    base = body.baseAddress ?? UnsafeRawPointer(bitPattern: 1)!
    end = body.count
    offset = 0
    self.origin = origin
    self.limits = limits
  }

  @inlinable @inline(__always)
  package var remaining: Int { end - offset }

  /// The unread bytes.
  package var rest: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: base + offset, count: remaining) }

  /// An error at `back` bytes before the read position.
  @usableFromInline
  package func error(_ problem: WireError.Problem, back: Int = 0) -> WireError {
    guard let overrun else { return WireError(offset: origin + offset - back, problem: problem) }
    return WireError(
      offset: origin + offset, problem: .truncated(.fields, needed: overrun.needed, present: overrun.present))
  }

  /// Checks that the fields were all there, and that nothing follows them.
  @inlinable @inline(__always)
  package func finish() throws(WireError) {
    guard overrun == nil, remaining == 0 else {
      throw error(.sizeMismatch(.body, found: UInt64(end), expected: UInt64(offset)))
    }
  }

  @inlinable @inline(__always)
  package func need(_ count: Int, _ field: WireField) throws(WireError) {
    if count > remaining { throw error(.truncated(field, needed: count, present: remaining)) }
  }

  @inlinable @inline(__always)
  package mutating func number<Number: FixedWidthInteger>(_ type: Number.Type) -> Number {
    let size = MemoryLayout<Number>.size
    guard size <= remaining else {
      overrun = overrun ?? (size, remaining)
      end = offset
      return 0
    }
    defer { offset += size }
    return Number(littleEndian: (base + offset).loadUnaligned(as: Number.self))
  }

  @inlinable @inline(__always)
  package mutating func byte() -> UInt8 { number(UInt8.self) }

  @inlinable @inline(__always)
  package mutating func flag(_ field: WireField = .flag) throws(WireError) -> Bool {
    let value = byte()
    guard value <= 1 else { throw error(.unknownValue(field, found: UInt64(value)), back: 1) }
    return value == 1
  }

  /// Copies bounds-checked bytes.
  @inlinable @inline(__always)
  package mutating func raw(_ count: Int) -> [UInt8] {
    precondition(count <= remaining, "bytes were read without a bounds check")
    defer { offset += count }
    if count == 0 { return [] }
    return Array(UnsafeRawBufferPointer(start: base + offset, count: count))
  }

  /// Returns a reader of the next `count` bounds-checked bytes, and skips them.
  @inlinable @inline(__always)
  package mutating func part(_ count: Int) -> WireReader {
    precondition(count <= remaining, "bytes were read without a bounds check")
    defer { offset += count }
    return WireReader(
      UnsafeRawBufferPointer(start: base + offset, count: count), origin: origin + offset, limits: limits)
  }

  package mutating func skip(_ count: Int) {
    precondition(count <= remaining, "bytes were skipped without a bounds check")
    offset += count
  }

  /// Reads a four-byte length of at most `limit`, and copies that many bytes.
  @inlinable @inline(__always)
  package mutating func bytes(_ field: WireField, limit: Int) throws(WireError) -> [UInt8] {
    raw(try size(field, limit: limit))
  }

  /// Reads length-prefixed bytes without copying; the result is valid as long as the frame is.
  @inlinable @inline(__always)
  package mutating func view(_ field: WireField, limit: Int) throws(WireError) -> UnsafeRawBufferPointer {
    let count = try size(field, limit: limit)
    defer { offset += count }
    return UnsafeRawBufferPointer(start: base + offset, count: count)
  }

  /// Reads a four-byte length of at most `limit`, and checks that this many bytes remain.
  @inlinable @inline(__always)
  mutating func size(_ field: WireField, limit: Int) throws(WireError) -> Int {
    try need(4, field)
    let count = number(UInt32.self)
    guard count <= limit else {
      throw error(.tooLarge(field, found: UInt64(count), limit: UInt64(limit)), back: 4)
    }
    try need(Int(count), field)
    return Int(count)
  }

  /// Reads a count of items of at least `minimumSize` bytes each; throws if the remaining input cannot hold them.
  @inlinable @inline(__always)
  package mutating func count(_ field: WireField, limit: Int, minimumSize: Int) throws(WireError) -> Int {
    try need(4, field)
    let count = number(UInt32.self)
    guard count <= limit else {
      throw error(.tooLarge(field, found: UInt64(count), limit: UInt64(limit)), back: 4)
    }
    guard Int(count) <= remaining / minimumSize else {
      throw error(.truncated(field, needed: Int(count) * minimumSize, present: remaining))
    }
    return Int(count)
  }

  package mutating func text() throws(WireError) -> String {
    let bytes = try bytes(.text, limit: limits.textBytes)
    guard let text = String(validating: bytes, as: UTF8.self) else {
      throw error(.notText(.text), back: bytes.count)
    }
    return text
  }

  @inlinable @inline(__always)
  package mutating func term() -> Term { Term(number(UInt64.self)) }

  @inlinable @inline(__always)
  package mutating func index() -> LogIndex { LogIndex(number(UInt64.self)) }

  @inlinable @inline(__always)
  package mutating func round() -> Round { Round(number(UInt64.self)) }

  @inlinable @inline(__always)
  package mutating func node() -> NodeID { NodeID(number(UInt32.self)) }

  @inlinable @inline(__always)
  package mutating func optionalNode() -> NodeID? {
    let value = number(UInt32.self)
    return value == .max ? nil : NodeID(value)
  }

  @inlinable @inline(__always)
  package mutating func position() -> LogPosition {
    let index = index()
    return LogPosition(index: index, term: term())
  }

  mutating func instant() -> Instant { Instant(nanoseconds: number(Int64.self)) }

  mutating func span() -> TimeSpan { TimeSpan(nanoseconds: number(Int64.self)) }

  mutating func incarnation() -> Incarnation { Incarnation(number(UInt64.self)) }

  /// Reads a byte that stands for a case of an enum.
  package mutating func tag<Tag: RawRepresentable<UInt8>>(_ field: WireField) throws(WireError) -> Tag {
    let code = byte()
    guard let tag = Tag(rawValue: code) else { throw error(.unknownValue(field, found: UInt64(code)), back: 1) }
    return tag
  }

  /// Reads a byte offset; throws if it is too large for any memory.
  @inlinable @inline(__always)
  package mutating func byteOffset() throws(WireError) -> Int {
    let value = number(UInt64.self)
    guard value <= UInt64(Int.max) else {
      throw error(.tooLarge(.offset, found: value, limit: UInt64(Int.max)), back: 8)
    }
    return Int(value)
  }
}
