/// Group commit: which proposals the next wave waits for, see ``Settings/writeBatchInterval``.
///
/// Without it, closed-loop clients split into two alternating groups, and each write waits for two fsyncs. So the
/// leader expects as many proposals as it has just answered. The guess was right if nearly all of them are in the next
/// commit and few follow it. After wrong guesses, as under open-loop load, the leader backs off. Under heavy load it
/// always waits, because sharing a wave saves CPU time.
struct GroupCommit: Sendable {
  /// The maximum backoff, in commits between two attempts to wait.
  static let longestPause = 1_024
  /// This many entries cost about as much CPU time as the messages and fsyncs of their wave.
  static let largeBatch = 16

  /// The log index at which all expected proposals have arrived, and the deadline for them.
  private var last: LogIndex = .zero
  private var end: Instant = .zero
  /// How many entries the next commit is expected to have; zero when the leader is not waiting.
  private var expected = 0
  /// The commits left before the next attempt, and the backoff after the next failed one.
  private var pause = 0
  private var nextPause = 0

  /// Whether load is heavy: many entries arrived during a commit, or are in it with few behind it. Size alone is no
  /// evidence, because the wait makes commits large under any steady load.
  private static func isHeavyLoad(answered: Int, waiting: Int) -> Bool {
    waiting >= largeBatch || (answered >= largeBatch && waiting <= answered / 8)
  }

  /// Records a commit, with further entries waiting up to `logEnd`. No wave waits beyond `limit`.
  mutating func recordCommit(
    of answered: Int, waiting: Int, logEnd: LogIndex, took: TimeSpan, at now: Instant, limit: Instant
  ) {
    let isHeavyLoad = GroupCommit.isHeavyLoad(answered: answered, waiting: waiting)
    if isHeavyLoad {
      (pause, nextPause) = (0, 0)
    } else if expected > 0 {
      if answered >= expected - expected / 4, waiting <= expected / 4 {
        nextPause = nextPause * 3 / 4
      } else {
        pause = nextPause
        nextPause = min(2 * nextPause + 1, GroupCommit.longestPause)
      }
    }
    (expected, end) = (0, .zero)
    guard pause == 0 else { return pause -= 1 }
    guard answered + waiting > 1 else { return }
    (expected, last) = (answered + waiting, logEnd + answered)
    // Longer than the commit took, since many clients are answered one after the other.
    end = min(now + took * (isHeavyLoad ? 3 : 2), limit)
  }

  /// Until when a wave that ends at `logEnd` is to wait for more; nil if it is not.
  func end(awaitingMoreThan logEnd: LogIndex, at now: Instant) -> Instant? { now < end && logEnd < last ? end : nil }
}
