/// A record of a capture file; it owns nothing, and is valid until the reader is asked for the next one.
struct CapturedPacket {
  /// When the packet was seen, in nanoseconds since 1970.
  var time: Int64
  /// How long it was on the wire; more than ``bytes`` when it was cut.
  var length: Int
  /// What was kept of it, from the link's header on.
  var bytes: UnsafeRawBufferPointer
}
