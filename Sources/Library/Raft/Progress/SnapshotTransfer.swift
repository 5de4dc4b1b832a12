/// A pipelined snapshot transfer to a member or an observer.
///
/// Acknowledgements are cumulative, and everything after the last one is retransmitted on a timeout (go-back-N). This
/// also works for receivers that accept chunks only in order, or do not acknowledge the last one.
struct SnapshotTransfer: Sendable {
  /// How the host stands with the next chunk.
  private enum Reading: Sendable {
    case idle
    case asked
    /// There is none, or none to be had.
    case ended
  }

  /// The snapshot, pinned: chunks of two snapshots never mix.
  let snapshot: SnapshotBox
  /// Up to where the receiver has everything, in bytes.
  private(set) var received = 0
  /// Where the next chunk begins.
  private(set) var next = 0
  /// When the receiver got on last, or was last sent everything again.
  private(set) var movedAt: Instant
  private var reading = Reading.idle
  private var window: SendingWindow
  /// The newest round in which the receiver got on.
  private var round = Round.zero

  init(_ snapshot: SnapshotDescription, chunkBytes: Int, at now: Instant) {
    self.snapshot = .description(snapshot)
    movedAt = now
    window = SendingWindow(least: 2 * chunkBytes)
  }

  /// The last entry that the snapshot covers.
  var last: LogIndex { snapshot.value.last.index }

  var inFlight: Int { next - received }

  /// Whether the host has been asked for a chunk and has not answered.
  var waitsForHost: Bool { reading == .asked }

  /// How long the receiver may stall before all that it is missing is retransmitted.
  func retryTimeout(atLeast least: TimeSpan) -> TimeSpan { max(least, window.roundTrip * 2) }

  /// The offset to ask the host for, if there is room for another chunk.
  mutating func nextChunk(isCrowded: @autoclosure () -> Bool) -> Int? {
    guard reading == .idle, window.hasRoom(besides: inFlight, isCrowded: isCrowded()) else { return nil }
    reading = .asked
    return next
  }

  /// Takes note of a chunk that the host supplied; whether it is the one that was asked for last.
  mutating func supplied(_ count: Int, at offset: Int, isLast: Bool, at now: Instant) -> Bool {
    guard reading == .asked, offset == next else { return false }
    next += count
    reading = isLast || count == 0 ? .ended : .idle
    window.sent(through: UInt64(next), at: now)
    return true
  }

  /// Records a cumulative acknowledgement, with its round if any. Returns whether it is new.
  mutating func acknowledged(
    _ offset: Int, in answered: Round?, at now: Instant, _ limits: SendingWindow.Limits
  ) -> Bool {
    if offset > received {
      window.received(offset - received, of: inFlight, through: UInt64(offset), at: now, limits)
      received = offset
      // It had more than this sender knew of.
      if next < offset { goOn(from: offset) }
    } else if offset == 0, received > 0, let answered, answered > round {
      // It lost what it had. Words of the same round or an older one may only be late ones.
      received = 0
      goOn(from: 0)
      window.startOver()
    } else {
      return false
    }
    movedAt = now
    if let answered { round = max(round, answered) }
    return true
  }

  /// Sends everything again that the receiver is not known to have.
  mutating func resume(at now: Instant) {
    goOn(from: received)
    window.startOver()
    movedAt = now
  }

  private mutating func goOn(from offset: Int) {
    next = offset
    reading = .idle
  }
}
