import Raft

/// How long an idle event loop polls for input instead of sleeping; see `GroupSettings.busyPoll`.
///
/// Waking a thread takes longer than a turn. Polling pays when the next input comes soon, no other thread needs the
/// CPU, and that input is on the critical path: for a single client, or for a whole batch that waits only for an fsync
/// or an ack.
struct PollingWindow {
  /// Turns with more operations are batches, which amortise the wake-up.
  static let mostOperations = 4
  /// How long after a batch the loop polls only for acks: the turns between two batches are small.
  static let restraintAfterBatch = TimeSpan.milliseconds(10)
  static let longestPause = TimeSpan.seconds(1)

  private let length: TimeSpan
  private var end = Instant.zero
  private var lastTurnEnd: Instant?
  /// Before this time a window opens only for an ack.
  private var restraintEnd = Instant.zero
  /// No window opens before this.
  private var pauseEnd = Instant.zero
  /// The backoff after the CPU was last lost, reduced by the successes since.
  private var pause = TimeSpan.zero

  init(length: TimeSpan) { self.length = length }

  func isOpen(at now: Instant) -> Bool { now < end }

  /// Records a turn: the window opens if the wait for it was shorter than a window.
  mutating func recordTurn(from began: Instant, to now: Instant, operations: Int, isBlockedOnIO: Bool) {
    if isOpen(at: began) { pause = pause - pause / 8 }
    if operations > PollingWindow.mostOperations { restraintEnd = now + PollingWindow.restraintAfterBatch }
    let cameSoon = lastTurnEnd.map { began - $0 < length } ?? false
    end = cameSoon && now >= pauseEnd && (isBlockedOnIO || now >= restraintEnd) ? now + length : now
    lastTurnEnd = now
  }

  /// Records a yield of the CPU. A thread that has yielded is not woken by input, but waits until others have used
  /// their time slices, so polling backs off when that takes long.
  mutating func recordYield(from began: Instant, to now: Instant) {
    guard now - began >= length else { return }
    pause = min(pause * 2 + (now - began), PollingWindow.longestPause)
    pauseEnd = max(pauseEnd, now + pause)
  }
}
