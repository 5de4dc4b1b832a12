import Raft

/// A histogram of how long after their due time packets were sent, in power-of-two buckets of microseconds.
///
/// The first bucket counts packets less than a microsecond late (or early), the next those below 2 us, then below 4 us,
/// and so on. The last counts all that were more than 16 seconds late.
package struct LatenessHistogram: Hashable, Sendable {
  /// The number of buckets.
  package static let size = 26

  /// The counts, from the least late to the latest.
  package private(set) var counts: [UInt64]

  /// Creates an empty histogram.
  package init() { counts = Array(repeating: 0, count: Self.size) }

  /// Makes a histogram from its counts; nil unless there are ``size``.
  package init?(counts: [UInt64]) {
    guard counts.count == Self.size else { return nil }
    self.counts = counts
  }

  /// The bucket for a packet that was `nanoseconds` late.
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
