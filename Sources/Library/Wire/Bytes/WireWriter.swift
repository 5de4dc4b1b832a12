import Raft

/// Writes fields into a buffer of precomputed size; numbers are little-endian and unaligned.
///
/// A size that turns out too small is a bug in this module, and traps before any out-of-bounds write.
package struct WireWriter {
  private let base: UnsafeMutableRawPointer
  private let capacity: Int
  package private(set) var offset = 0

  @inline(__always)
  package init(_ buffer: UnsafeMutableRawBufferPointer) {
    // An empty buffer may have no address; the placeholder pointer is never written through.
    base = buffer.baseAddress ?? UnsafeMutableRawPointer(bitPattern: 1)!
    capacity = buffer.count
  }

  @inline(__always)
  private mutating func claim(_ count: Int) -> UnsafeMutableRawPointer {
    precondition(count <= capacity - offset, "an encoding outgrew its computed size")
    defer { offset += count }
    return base + offset
  }

  @inline(__always)
  package mutating func number<Number: FixedWidthInteger>(_ value: Number) {
    claim(MemoryLayout<Number>.size).storeBytes(of: value.littleEndian, as: Number.self)
  }

  @inline(__always)
  package mutating func byte(_ value: UInt8) { claim(1).storeBytes(of: value, as: UInt8.self) }

  @inline(__always)
  package mutating func flag(_ value: Bool) { byte(value ? 1 : 0) }

  @inline(__always)
  package mutating func raw(_ bytes: [UInt8]) { bytes.withUnsafeBytes { raw($0) } }

  @inline(__always)
  package mutating func raw(_ source: UnsafeRawBufferPointer) {
    guard let address = source.baseAddress, !source.isEmpty else { return }
    claim(source.count).copyMemory(from: address, byteCount: source.count)
  }

  /// Writes bytes with a four-byte length prefix.
  @inline(__always)
  package mutating func bytes(_ bytes: [UInt8]) {
    number(UInt32(bytes.count))
    raw(bytes)
  }

  package mutating func text(_ text: String) {
    let bytes = Array(text.utf8)
    number(UInt32(bytes.count))
    raw(bytes)
  }

  @inline(__always)
  package mutating func term(_ value: Term) { number(value.rawValue) }

  @inline(__always)
  package mutating func index(_ value: LogIndex) { number(value.rawValue) }

  @inline(__always)
  package mutating func round(_ value: Round) { number(value.rawValue) }

  @inline(__always)
  package mutating func node(_ value: NodeID) { number(value.rawValue) }

  /// A node ID, or a reserved value for none.
  @inline(__always)
  package mutating func optionalNode(_ value: NodeID?) { number(value?.rawValue ?? .max) }

  /// Index first, term second.
  @inline(__always)
  package mutating func position(_ value: LogPosition) {
    index(value.index)
    term(value.term)
  }
}
