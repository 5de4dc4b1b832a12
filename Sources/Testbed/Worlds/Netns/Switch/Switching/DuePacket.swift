import Raft

/// A packet in flight, ordered by departure.
///
/// The queue is a swift-collections `Heap`. With 100 to 30,000 packets, an insertion and a removal took 10 to 25 %
/// longer than in a purpose-built 4-ary heap: 0.1 us, compared with the kernel's several microseconds per packet.
struct DuePacket: Comparable {
  /// When it leaves.
  var due: Instant
  /// The arrival order over all packets; wraps around at 2^32.
  var sequence: UInt32
  /// The packet number that was passed to `admit`.
  var packet: UInt32
  /// The indices of the two hosts in the switch's tables.
  var from: UInt16
  var to: UInt16
  /// Whether no further copy of it is due.
  var isLast: Bool

  /// Packets that are due at the same time keep the order in which they came.
  @inline(__always)
  static func < (left: DuePacket, right: DuePacket) -> Bool {
    if left.due != right.due { return left.due < right.due }
    return Int32(truncatingIfNeeded: left.sequence &- right.sequence) < 0
  }
}
