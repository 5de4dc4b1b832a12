#if canImport(Musl)
  import Musl
#else
  import Glibc
#endif

extension [UInt8] {
  /// Whether the bytes are equal. Avoids the standard library's comparison, which works byte by byte.
  package func hasSameBytes(as other: [UInt8]) -> Bool {
    guard count == other.count else { return false }
    return isEmpty
      || withUnsafeBytes { own in other.withUnsafeBytes { memcmp(own.baseAddress!, $0.baseAddress!, count) == 0 } }
  }
}
