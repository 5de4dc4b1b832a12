import RaftKeyValue

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// The run of dots that fills a workload's large value, which histories store as a count.
///
/// Unlike a digest this loses nothing: the checker needs the bytes of a value to follow appends to it.
package enum ValuePadding {
  /// The byte that values are filled with.
  package static let dot = UInt8(ascii: ".")
  /// The fewest dots that count as padding; values of up to 1 KiB have fewer.
  package static let shortest = 1_024

  /// Any padding covers an aligned block of this size.
  private static let block = Value(repeating: dot, count: shortest / 2)

  /// The first run of at least ``shortest`` dots.
  @inline(__always)
  package static func range(in value: Value) -> Range<Int>? { value.count < shortest ? nil : search(value) }

  private static func search(_ value: Value) -> Range<Int>? {
    value.withUnsafeBufferPointer { bytes in
      var offset = 0
      while offset < bytes.count {
        var (start, end) = (offset, offset)
        while end + block.count <= bytes.count, memcmp(bytes.baseAddress! + end, block, block.count) == 0 {
          end += block.count
        }
        offset = end + block.count
        guard end > start else { continue }
        while start > 0, bytes[start - 1] == dot { start -= 1 }
        while end < bytes.count, bytes[end] == dot { end += 1 }
        if end - start >= shortest { return start..<end }
      }
      return nil
    }
  }

  /// The value with its padding cut to ``shortest`` dots, followed by the number of dots cut. Different values stay different.
  @inline(__always)
  package static func compacted(_ value: Value) -> Value {
    guard let padding = range(in: value) else { return value }
    var bytes = Value(value[..<(padding.lowerBound + shortest)])
    bytes += value[padding.upperBound...]
    withUnsafeBytes(of: padding.count - shortest) { bytes += $0 }
    return bytes
  }

  /// The inverse of ``compacted(_:)``.
  package static func expanded(_ bytes: Value) -> Value {
    guard let padding = range(in: bytes) else { return bytes }
    let end = bytes.count - MemoryLayout<Int>.size
    let cut = bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: end, as: Int.self) }
    var value = Value(bytes[..<padding.lowerBound])
    value += Value(repeating: dot, count: cut)
    value += bytes[padding.lowerBound..<end]
    return value
  }
}
