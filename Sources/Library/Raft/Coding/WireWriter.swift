/// Writes fields into a buffer of precomputed size.
///
/// A size that turns out too small is a bug, and traps before any out-of-bounds write.
@usableFromInline
package struct WireWriter: FieldWriter {
  @usableFromInline let base: UnsafeMutableRawPointer
  @usableFromInline let capacity: Int
  @usableFromInline package var offset: Int

  @inlinable
  package init(_ buffer: UnsafeMutableRawBufferPointer) {
    // An empty buffer may have no address; the placeholder pointer is never written through.
    base = buffer.baseAddress ?? UnsafeMutableRawPointer(bitPattern: 1)!
    capacity = buffer.count
    offset = 0
  }

  @inlinable @inline(__always)
  mutating func claim(_ count: Int) -> UnsafeMutableRawPointer {
    precondition(count <= capacity - offset, "an encoding outgrew its computed size")
    defer { offset += count }
    return base + offset
  }

  @inlinable @inline(__always)
  package mutating func number<Number: FixedWidthInteger>(_ value: Number) {
    claim(MemoryLayout<Number>.size).storeBytes(of: value.littleEndian, as: Number.self)
  }

  @inlinable @inline(__always)
  package mutating func raw(_ source: UnsafeRawBufferPointer) {
    guard let address = source.baseAddress, !source.isEmpty else { return }
    claim(source.count).copyMemory(from: address, byteCount: source.count)
  }
}
