import Raft

/// Until when a loop that has nothing to do looks for input instead of sleeping; see `GroupSettings.busyPoll`.
///
/// A thread that sleeps takes longer to wake than a turn takes. Looking pays where the next input comes soon, nobody else wants the
/// processor, and somebody waits for that very input: a single client, or a whole batch that lacks only a disk's or a member's answer.
struct PollingWindow {
  /// Turns with more operations are batches, which share the time that it takes to wake.
  static let mostOperations = 4
  /// How long only answers are looked for after a batch: the turns between two of them are small.
  static let restraintAfterBatch = TimeSpan.milliseconds(10)
  static let longestPause = TimeSpan.seconds(1)

  private let length: TimeSpan
  private var end = Instant.zero
  private var lastTurnEnd: Instant?
  /// Before this a window opens only for an answer.
  private var restraintEnd = Instant.zero
  /// No window opens before this.
  private var pauseEnd = Instant.zero
  /// The pause that followed when the processor was lost last, less what has gone well since.
  private var pause = TimeSpan.zero

  init(length: TimeSpan) { self.length = length }

  func isOpen(at now: Instant) -> Bool { now < end }

  /// Takes note of a turn: the window opens if the wait for it was shorter than a window.
  mutating func recordTurn(from began: Instant, to now: Instant, operations: Int, awaitsAnswer: Bool) {
    if isOpen(at: began) { pause = pause - pause / 8 }
    if operations > PollingWindow.mostOperations { restraintEnd = now + PollingWindow.restraintAfterBatch }
    let cameSoon = lastTurnEnd.map { began - $0 < length } ?? false
    end = cameSoon && now >= pauseEnd && (awaitsAnswer || now >= restraintEnd) ? now + length : now
    lastTurnEnd = now
  }

  /// Takes note that others were offered the processor. A thread that has given it away is not woken by input, but waits until they
  /// have had their share: where that takes long, it is offered ever more rarely.
  mutating func recordYield(from began: Instant, to now: Instant) {
    guard now - began >= length else { return }
    pause = min(pause * 2 + (now - began), PollingWindow.longestPause)
    pauseEnd = max(pauseEnd, now + pause)
  }
}
