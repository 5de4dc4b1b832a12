import Raft

/// The longest wait of a request in any queue, as a reply carries it: a float of one byte, from 0.25 ms to two minutes, within 6 %.
package struct QueueingDelay: Hashable, Sendable {
  private static var unit: Int64 { 250_000 }

  /// The exponent in the upper four bits, and the mantissa in the lower ones.
  package var rawValue: UInt8

  package init(rawValue: UInt8 = 0) { self.rawValue = rawValue }

  package var span: TimeSpan {
    let (exponent, mantissa) = (Int64(rawValue >> 4), Int64(rawValue & 15))
    return TimeSpan(nanoseconds: Self.unit * (exponent == 0 ? mantissa : (16 + mantissa) << (exponent - 1)))
  }

  /// How long writes queue at a disk that needs these times for a batch's data and for its fsync.
  ///
  /// Batches grow with the time of an fsync, however idle the disk is. Their data takes four times as long only at 80 % of its throughput.
  @inline(__always)
  package static func ofDisk(transfer: TimeSpan, sync: TimeSpan) -> TimeSpan { max(.zero, transfer - sync * 4) }

  /// Accounts for another queue.
  @inline(__always)
  package mutating func raise(to delay: TimeSpan) {
    guard delay.nanoseconds >= Self.unit else { return }
    let units = delay.nanoseconds / Self.unit
    let shift = max(0, Int64.bitWidth - units.leadingZeroBitCount - 5)
    rawValue = max(rawValue, UInt8(clamping: Int64(shift) << 4 + units >> shift))
  }
}
