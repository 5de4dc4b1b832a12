/// Whom the next wave waits for after a commit, see ``Settings/writeBatchInterval``.
///
/// Clients that ask again as soon as they are answered fall into two parties otherwise, of which one waits while the other is
/// written: each write takes two synchronisations. So the leader expects as many proposals as it has just answered. That was right if
/// nearly all of them are in the next commit and hardly any behind it. Where it is wrong, as under a load that does not depend on
/// answers, it is tried ever more rarely. With a crowd it is always tried: whoever comes saves the processors work by sharing a wave.
struct Gathering: Sendable {
  /// The most commits between two tries.
  static let longestPause = 1_024
  /// So many entries take about as much processor time as the messages and synchronisations of their wave.
  static let crowd = 16

  /// The entry with which all that is expected is there, and until when it is waited for.
  private var last: LogIndex = .zero
  private(set) var end: Instant = .zero
  /// How many entries the next commit is expected to have; zero when nothing is tried.
  private var expected = 0
  /// How many commits are to pass before the next try, and how many after the next one that fails.
  private var pause = 0
  private var nextPause = 0

  /// Whether a crowd came while a commit was under way, or is in it with hardly anybody behind it. The size of a commit alone says
  /// nothing: the wait before it makes it large under any steady load.
  private static func isCrowded(answered: Int, waiting: Int) -> Bool {
    waiting >= crowd || (answered >= crowd && waiting <= answered / 8)
  }

  /// Takes note of a commit of so many entries, behind which so many wait up to `logEnd`. No wave waits beyond `limit`.
  mutating func recordCommit(
    of answered: Int, waiting: Int, logEnd: LogIndex, took: TimeSpan, at now: Instant, limit: Instant
  ) {
    let isCrowded = Gathering.isCrowded(answered: answered, waiting: waiting)
    if isCrowded {
      (pause, nextPause) = (0, 0)
    } else if expected > 0 {
      if answered >= expected - expected / 4, waiting <= expected / 4 {
        nextPause = nextPause * 3 / 4
      } else {
        pause = nextPause
        nextPause = min(2 * nextPause + 1, Gathering.longestPause)
      }
    }
    (expected, end) = (0, .zero)
    guard pause == 0 else { return pause -= 1 }
    guard answered + waiting > 1 else { return }
    (expected, last) = (answered + waiting, logEnd + answered)
    // Longer than the commit took, since many clients are answered one after the other.
    end = min(now + took * (isCrowded ? 3 : 2), limit)
  }

  /// Whether a wave that ends at `logEnd` is to wait for more.
  func awaitsMore(than logEnd: LogIndex, at now: Instant) -> Bool { now < end && logEnd < last }
}
