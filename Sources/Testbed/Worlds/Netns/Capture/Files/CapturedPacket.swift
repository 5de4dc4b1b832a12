/// A record of a capture file. It borrows the reader's buffer, and is valid until the next read.
struct CapturedPacket {
  /// The capture timestamp, in nanoseconds since 1970.
  var time: Int64
  /// The length on the wire; greater than the size of ``bytes`` if the packet was truncated.
  var length: Int
  /// The captured bytes, starting at the link-layer header.
  var bytes: UnsafeRawBufferPointer
}
