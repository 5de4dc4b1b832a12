/// The size of TCP segments on a path with an MTU of 1500 bytes.
package enum TCPSegment {
  /// The IPv4 and TCP headers with the timestamp option.
  package static var headerBytes: Int { 52 }
  /// The payload of a full segment (MSS).
  package static var payloadBytes: Int { 1_448 }
  /// A full segment with its headers.
  static var wireBytes: Int { headerBytes + payloadBytes }

  /// How many segments carry `bytes` of payload.
  @inline(__always)
  static func count(forBytes bytes: Int) -> Int { (bytes &+ payloadBytes &- 1) / payloadBytes }

  /// `bytes` of payload plus their share of the headers when they are sent in full segments.
  @inline(__always)
  package static func wireBytes(inFullSegments bytes: Int) -> Int { bytes &+ bytes &* headerBytes / payloadBytes }
}

/// Consecutive bytes of a connection's stream that are sent together, in full segments except for the last.
struct SegmentRun: BitwiseCopyable {
  /// The stream offset of the first byte, and of the byte after the last.
  var start: Int
  var end: Int

  var isEmpty: Bool { start >= end }
  var segments: Int { TCPSegment.count(forBytes: end - start) }
  var wireBytes: Int { end - start + segments * TCPSegment.headerBytes }

  /// Splits off at most `segments` segments from the front.
  mutating func removeFirst(segments: Int) -> SegmentRun {
    let front = SegmentRun(
      start: start, end: segments < self.segments ? start + segments * TCPSegment.payloadBytes : end)
    start = front.end
    return front
  }
}
