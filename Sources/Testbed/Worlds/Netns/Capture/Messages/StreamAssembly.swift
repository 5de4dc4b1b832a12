/// Reassembles one direction of a TCP connection from the segments that the sending host transmitted.
///
/// Retransmissions are skipped. A hole means that the recorder missed a packet, or that the packet comes later. The
/// hole is skipped once the receiver acknowledges data after it, or when too much data is buffered.
struct StreamAssembly {
  /// What comes next in the stream.
  enum Piece {
    /// The next contiguous bytes: a segment, or the part of it that is new.
    case bytes(Bytes)
    /// This many bytes are missing here.
    case hole(Int64)
  }

  /// Bytes of the stream, valid only during the callback.
  struct Bytes {
    var content: UnsafeRawBufferPointer
    /// The stream offset at which they end.
    var end: Int64
    /// When their segment was seen, in nanoseconds since 1970.
    var time: Int64
  }

  /// The offset up to which everything was delivered or skipped; nil before the first segment.
  private(set) var end: Int64?

  private var waiting: [Waiting] = []
  private var waitingBytes = 0

  /// A segment behind a hole.
  private struct Waiting {
    var start: Int64
    var bytes: [UInt8]
    var time: Int64
  }

  /// The maximum number of bytes buffered behind a hole.
  static let waitingLimit = 4 << 20

  /// Starts a connection whose first byte has the sequence number after `sequence`.
  mutating func begin(after sequence: UInt32) {
    self = StreamAssembly()
    end = Int64(sequence &+ 1)
  }

  /// Adds a segment of `length` bytes, of which `bytes` were captured; `take` receives the stream's next pieces in
  /// order.
  mutating func add(
    _ sequence: UInt32, _ bytes: UnsafeRawBufferPointer, length: Int, at time: Int64, _ take: (Piece) -> Void
  ) {
    guard length > 0 else { return }
    let start = StreamOffset.near(end ?? Int64(sequence), sequence)
    let place = end ?? start
    end = place
    guard start + Int64(length) > place else { return }
    if start <= place {
      hand(out: bytes, from: start, length: length, at: time, take)
      releaseWaiting(take)
    } else if bytes.count == length, !waiting.contains(where: { $0.start == start && $0.bytes.count >= length }) {
      let index = waiting.firstIndex { $0.start > start } ?? waiting.endIndex
      waiting.insert(Waiting(start: start, bytes: Array(bytes), time: time), at: index)
      waitingBytes += length
      if waitingBytes > Self.waitingLimit { skipHole(take) }
    }
  }

  /// Records that the receiver acknowledged everything before a sequence number, so holes before it will never be
  /// filled.
  mutating func acknowledge(_ sequence: UInt32, _ take: (Piece) -> Void) {
    guard let place = end else { return }
    let acknowledged = StreamOffset.near(place, sequence)
    // A FIN consumes one sequence number.
    guard acknowledged > place + 1 else { return }
    while let end, end < acknowledged {
      if let first = waiting.first, first.start < acknowledged {
        skipHole(take)
      } else {
        self.end = acknowledged
        take(.hole(acknowledged - end))
      }
    }
  }

  private mutating func skipHole(_ take: (Piece) -> Void) {
    guard let first = waiting.first, let place = end, first.start > place else { return }
    end = first.start
    take(.hole(first.start - place))
    releaseWaiting(take)
  }

  private mutating func releaseWaiting(_ take: (Piece) -> Void) {
    while let first = waiting.first, let place = end, first.start <= place {
      waiting.removeFirst()
      waitingBytes -= first.bytes.count
      guard first.start + Int64(first.bytes.count) > place else { continue }
      first.bytes.withUnsafeBytes {
        hand(out: $0, from: first.start, length: first.bytes.count, at: first.time, take)
      }
    }
  }

  /// Delivers the part of a segment that is new.
  private mutating func hand(
    out bytes: UnsafeRawBufferPointer, from start: Int64, length: Int, at time: Int64, _ take: (Piece) -> Void
  ) {
    guard let place = end else { return }
    end = start + Int64(length)
    let known = Int(place - start)
    if known < bytes.count {
      let content = UnsafeRawBufferPointer(rebasing: bytes[known...])
      take(.bytes(Bytes(content: content, end: start + Int64(bytes.count), time: time)))
    }
    let cut = length - max(known, bytes.count)
    if cut > 0 { take(.hole(Int64(cut))) }
  }
}
