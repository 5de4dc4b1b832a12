#if canImport(Musl)
  import Musl
#else
  import Glibc
#endif

extension [UInt8] {
  /// Whether the bytes are the same. The standard library's comparisons look at one byte after the other.
  package func hasSameBytes(as other: [UInt8]) -> Bool {
    guard count == other.count else { return false }
    return isEmpty
      || withUnsafeBytes { own in other.withUnsafeBytes { memcmp(own.baseAddress!, $0.baseAddress!, count) == 0 } }
  }
}
