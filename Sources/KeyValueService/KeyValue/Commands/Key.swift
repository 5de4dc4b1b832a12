/// A key: a short string of bytes.
///
/// Most keys are stored inline, like small strings. They need no allocation, are copied without ARC traffic, and are
/// compared without following a pointer.
package struct Key: Sendable {
  /// The maximum length of an inline key, in bytes.
  @inlinable
  package static var inlineCapacity: Int { MemoryLayout<Words>.size }

  /// The bytes in memory order, padded with zeros.
  @usableFromInline
  typealias Words = (UInt64, UInt64, UInt32)

  /// The length determines the case, so each key has exactly one representation.
  @usableFromInline
  enum Storage: Sendable {
    case inline(Words, count: UInt8)
    case array([UInt8])
  }

  @usableFromInline
  let storage: Storage

  package init(_ bytes: [UInt8]) {
    storage = bytes.count > Key.inlineCapacity ? .array(bytes) : bytes.withUnsafeBufferPointer(Key.inline)
  }

  package init(copying bytes: UnsafeBufferPointer<UInt8>) {
    storage = bytes.count > Key.inlineCapacity ? .array(Array(bytes)) : Key.inline(bytes)
  }

  /// Creates a key from a string's UTF-8 bytes.
  package init(_ string: String) { self.init(Array(string.utf8)) }

  @inline(__always)
  private static func inline(_ bytes: UnsafeBufferPointer<UInt8>) -> Storage {
    var words: Words = (0, 0, 0)
    withUnsafeMutableBytes(of: &words) { $0.copyMemory(from: UnsafeRawBufferPointer(bytes)) }
    return .inline(words, count: UInt8(truncatingIfNeeded: bytes.count))
  }

  /// Whether the bytes are stored inline. Otherwise the key's first word is the address of their array.
  var isInline: Bool { if case .inline = storage { true } else { false } }

  /// The length in bytes.
  @inlinable @inline(__always)
  package var count: Int {
    switch storage {
    case .inline(_, let count): Int(count)
    case .array(let bytes): bytes.count
    }
  }

  /// The bytes. Usually allocates an array, which ``withBytes(_:)`` avoids.
  package var bytes: [UInt8] {
    if case .array(let bytes) = storage { bytes } else { withBytes { Array($0) } }
  }

  /// Calls a closure with a buffer of the bytes.
  @inlinable @inline(__always)
  package func withBytes<Result>(_ look: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
    switch storage {
    case .inline(let words, let count):
      withUnsafePointer(to: words) { words in
        let start = UnsafeRawPointer(words).assumingMemoryBound(to: UInt8.self)
        return look(UnsafeBufferPointer(start: start, count: Int(count)))
      }
    case .array(let bytes): bytes.withUnsafeBufferPointer(look)
    }
  }
}

extension Key: Hashable, Comparable {
  /// Whether two keys have the same bytes.
  @inlinable @inline(__always)
  package static func == (left: Key, right: Key) -> Bool {
    switch (left.storage, right.storage) {
    case (.inline(let left, let leftCount), .inline(let right, let rightCount)):
      left == right && leftCount == rightCount
    case (.array(let left), .array(let right)): left.hasSameBytes(as: right)
    case (.inline, .array), (.array, .inline): false
    }
  }

  /// Hashes the length and the bytes.
  package func hash(into hasher: inout Hasher) {
    hasher.combine(count)
    withBytes { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
  }

  /// Compares byte by byte.
  package static func < (left: Key, right: Key) -> Bool {
    left.withBytes { left in right.withBytes { left.lexicographicallyPrecedes($0) } }
  }
}

extension Key: CustomStringConvertible {
  /// The key as text; bytes that are not UTF-8 are replaced.
  package var description: String { withBytes { String(decoding: $0, as: UTF8.self) } }
}

/// A value: any bytes.
package typealias Value = [UInt8]
