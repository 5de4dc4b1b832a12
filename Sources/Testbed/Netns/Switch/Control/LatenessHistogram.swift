import Raft

/// How long after their due time packets were handed over: counts by powers of two of a microsecond.
///
/// The first count is of packets less than a microsecond late (or early), the next of those below 2 us, below 4 us and
/// so on; the last one, of all that were later than 16 seconds.
package struct LatenessHistogram: Hashable, Sendable {
  /// How many counts there are.
  package static let size = 26

  /// The counts, from the least late to the latest.
  package private(set) var counts: [UInt64]

  /// Counts nothing yet.
  package init() { counts = Array(repeating: 0, count: Self.size) }

  /// Makes a histogram from its counts; nil unless there are ``size``.
  package init?(counts: [UInt64]) {
    guard counts.count == Self.size else { return nil }
    self.counts = counts
  }

  /// Which count a packet belongs to that was `nanoseconds` late.
  @inline(__always)
  static func place(ofNanoseconds nanoseconds: Int64) -> Int {
    guard nanoseconds >= 1_000 else { return 0 }
    let microseconds = UInt64(bitPattern: nanoseconds) / 1_000
    return min(size - 1, UInt64.bitWidth - microseconds.leadingZeroBitCount)
  }

  /// Counts a packet.
  @inline(__always)
  package mutating func add(_ lateness: TimeSpan) { counts[Self.place(ofNanoseconds: lateness.nanoseconds)] &+= 1 }

  /// How many packets were counted.
  package var total: UInt64 { counts.reduce(0, &+) }
}
