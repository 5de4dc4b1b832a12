import Raft

/// Decodes the body of a frame, which is untrusted input.
///
/// Fixed-size fields are read in two steps: ``need(_:_:)`` checks the bounds once for all of them, and ``number(_:)``
/// reads each. A read without that check traps rather than run past the end.
package struct WireReader {
  private let base: UnsafeRawPointer
  private let end: Int
  package private(set) var offset = 0
  /// The offset of this reader's first byte within the frame, for error positions.
  private let origin: Int
  package let limits: FrameLimits

  @inline(__always)
  package init(_ body: UnsafeRawBufferPointer, origin: Int = FrameHeader.size, limits: FrameLimits) {
    base = body.baseAddress ?? UnsafeRawPointer(bitPattern: 1)!
    end = body.count
    self.origin = origin
    self.limits = limits
  }

  @inline(__always)
  package var remaining: Int { end - offset }

  /// The unread bytes.
  package var rest: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: base + offset, count: remaining) }

  /// An error at `back` bytes before the read position.
  package func error(_ problem: WireError.Problem, back: Int = 0) -> WireError {
    WireError(offset: origin + offset - back, problem: problem)
  }

  @inline(__always)
  package func need(_ count: Int, _ field: WireField) throws(WireError) {
    if count > remaining { throw error(.truncated(field, needed: count, present: remaining)) }
  }

  @inline(__always)
  package mutating func number<Number: FixedWidthInteger>(_ type: Number.Type) -> Number {
    let size = MemoryLayout<Number>.size
    precondition(size <= remaining, "a field was read without a bounds check")
    defer { offset += size }
    return Number(littleEndian: (base + offset).loadUnaligned(as: Number.self))
  }

  @inline(__always)
  package mutating func byte() -> UInt8 { number(UInt8.self) }

  @inline(__always)
  package mutating func flag(_ field: WireField = .flag) throws(WireError) -> Bool {
    let value = byte()
    guard value <= 1 else { throw error(.unknownValue(field, found: UInt64(value)), back: 1) }
    return value == 1
  }

  /// Copies bounds-checked bytes.
  @inline(__always)
  package mutating func raw(_ count: Int) -> [UInt8] {
    precondition(count <= remaining, "bytes were read without a bounds check")
    defer { offset += count }
    if count == 0 { return [] }
    return Array(UnsafeRawBufferPointer(start: base + offset, count: count))
  }

  /// Returns a reader of the next `count` bounds-checked bytes, and skips them.
  @inline(__always)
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
  @inline(__always)
  package mutating func bytes(_ field: WireField, limit: Int) throws(WireError) -> [UInt8] {
    raw(try size(field, limit: limit))
  }

  /// Reads length-prefixed bytes without copying; the result is valid as long as the frame is.
  @inline(__always)
  package mutating func view(_ field: WireField, limit: Int) throws(WireError) -> UnsafeRawBufferPointer {
    let count = try size(field, limit: limit)
    defer { offset += count }
    return UnsafeRawBufferPointer(start: base + offset, count: count)
  }

  /// Reads a four-byte length of at most `limit`, and checks that this many bytes remain.
  @inline(__always)
  private mutating func size(_ field: WireField, limit: Int) throws(WireError) -> Int {
    try need(4, field)
    let count = number(UInt32.self)
    guard count <= limit else {
      throw error(.tooLarge(field, found: UInt64(count), limit: UInt64(limit)), back: 4)
    }
    try need(Int(count), field)
    return Int(count)
  }

  /// Reads a count of items of at least `minimumSize` bytes each; throws if the remaining input cannot hold them.
  @inline(__always)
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

  @inline(__always)
  package mutating func term() -> Term { Term(number(UInt64.self)) }

  @inline(__always)
  package mutating func index() -> LogIndex { LogIndex(number(UInt64.self)) }

  @inline(__always)
  package mutating func round() -> Round { Round(number(UInt64.self)) }

  @inline(__always)
  package mutating func node() -> NodeID { NodeID(number(UInt32.self)) }

  @inline(__always)
  package mutating func optionalNode() -> NodeID? {
    let value = number(UInt32.self)
    return value == .max ? nil : NodeID(value)
  }

  @inline(__always)
  package mutating func position() -> LogPosition {
    let index = index()
    return LogPosition(index: index, term: term())
  }

  /// Reads a byte offset; throws if it is too large for any memory.
  @inline(__always)
  package mutating func byteOffset() throws(WireError) -> Int {
    let value = number(UInt64.self)
    guard value <= UInt64(Int.max) else {
      throw error(.tooLarge(.offset, found: value, limit: UInt64(Int.max)), back: 8)
    }
    return Int(value)
  }
}
