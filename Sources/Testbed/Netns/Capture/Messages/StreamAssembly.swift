/// Puts the segments of one direction of a TCP connection into order, as the sender's host gave them to the network.
///
/// What is sent again is skipped. A hole means that the recorder missed a packet, or that the packet comes later; it is
/// given up when the receiver acknowledges what lies behind it, or when too much waits.
struct StreamAssembly {
  /// What comes next in the stream.
  enum Piece {
    /// Bytes that follow those before: those of a segment, or what is new of them.
    case bytes(Bytes)
    /// This many bytes are missing here.
    case hole(Int64)
  }

  /// Bytes of the stream, valid while they are handed out.
  struct Bytes {
    var content: UnsafeRawBufferPointer
    /// The place in the stream where they end.
    var end: Int64
    /// When their segment was seen, in nanoseconds since 1970.
    var time: Int64
  }

  /// The place up to which everything was handed out or given up; nil before the first segment.
  private(set) var end: Int64?

  private var waiting: [Waiting] = []
  private var waitingBytes = 0

  /// A segment behind a hole.
  private struct Waiting {
    var start: Int64
    var bytes: [UInt8]
    var time: Int64
  }

  /// The most bytes that wait behind a hole.
  static let waitingLimit = 4 << 20

  /// Begins a connection: its first byte has the number after `sequence`.
  mutating func begin(after sequence: UInt32) {
    self = StreamAssembly()
    end = Int64(sequence &+ 1)
  }

  /// Takes a segment of which `bytes` were kept of `length`; `take` gets what is next in the stream, in order.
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

  /// Records that the receiver has everything before a sequence number: what was not seen of that will not come.
  mutating func acknowledge(_ sequence: UInt32, _ take: (Piece) -> Void) {
    guard let place = end else { return }
    let acknowledged = StreamOffset.near(place, sequence)
    // The end of a stream is acknowledged like a byte.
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

  /// Hands out what a segment has that was not handed out before.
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
