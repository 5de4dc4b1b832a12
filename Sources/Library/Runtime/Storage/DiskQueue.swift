import Raft
import RaftReplica

/// Estimates how long a write waits for the data of others. The fsync is no queue, however slow it is.
///
/// The time per byte is the slope of a write's time over its size. It is fitted to the differences between consecutive writes, so a
/// disk whose every write becomes slower does not change it.
struct DiskQueue {
  /// The share of the fit that each write replaces.
  private static var weight: Double { 1.0 / 16 }
  /// Smaller differences in size show only noise.
  private static var leastBytes: Double { 16_384 }

  private var writing: (bytes: Int, since: Instant, through: WriteSequence)?
  private var waitingBytes = 0
  private var issued = WriteSequence(0)
  private var last = (bytes: 0.0, seconds: 0.0)
  private var covariance = 0.0
  private var variance = 0.0

  var delay: TimeSpan {
    guard let writing, covariance > 0 else { return .zero }
    let perByte = covariance / (variance + Self.leastBytes * Self.leastBytes)
    let transfer = perByte * Double(max(writing.bytes, waitingBytes))
    let sync = max(0, last.seconds - perByte * last.bytes)
    return QueueingDelay.ofDisk(
      transfer: TimeSpan(nanoseconds: Int64(transfer * 1e9)), sync: TimeSpan(nanoseconds: Int64(sync * 1e9)))
  }

  mutating func submit(bytes: Int, through sequence: WriteSequence, at now: @autoclosure () -> Instant) {
    issued = sequence
    if writing == nil { writing = (bytes, now(), sequence) } else { waitingBytes += bytes }
  }

  /// Returns how long the write took.
  @discardableResult
  mutating func complete(through sequence: WriteSequence, at now: Instant) -> TimeSpan {
    guard let done = writing else { return .zero }
    // The writer may have taken later submissions into the same batch.
    let bytes = Double(done.bytes + (sequence > done.through ? exchange(&waitingBytes, with: 0) : 0))
    let time = now - done.since
    let change = (bytes: bytes - last.bytes, seconds: time.seconds - last.seconds)
    covariance += (change.bytes * change.seconds - covariance) * Self.weight
    variance += (change.bytes * change.bytes - variance) * Self.weight
    last = (bytes, time.seconds)
    writing = sequence < issued ? (exchange(&waitingBytes, with: 0), now, issued) : nil
    return time
  }
}
