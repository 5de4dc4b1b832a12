import Raft
import RaftReplica
import RaftRuntime

/// A command or query in flight: its remaining time, and what is known of its outcome.
struct Attempt {
  private static let longestPause = Duration.milliseconds(100)

  private let end: ContinuousClock.Instant
  /// The time that was left when the clock was last read.
  private var justRead: Duration?
  private var wait = Duration.milliseconds(5)
  /// The timeout before a retry, needed because not every node notices when a reply is lost with its connection. It
  /// doubles, so that large requests get through a slow network.
  private var longestWait = Duration.seconds(2)
  /// Whether an attempt may have taken effect.
  var mayHaveHappened = false

  init(_ limit: Duration) {
    end = ContinuousClock.now + limit
    justRead = limit
  }

  /// Rejects a request that is too large for a frame or a snapshot.
  func check(size: Int) throws(ReplicaError) {
    let limit = LocalClient.largestCall
    guard size <= limit else { throw ReplicaError(.tooLarge(bytes: size, limit: limit)) }
  }

  /// How long the next attempt may take.
  mutating func replyTimeout() throws(ReplicaError) -> TimeSpan { TimeSpan(min(try timeLeft(), longestWait)) }

  private mutating func timeLeft() throws(ReplicaError) -> Duration {
    if Task.isCancelled { throw error(.cancelled) }
    let left = justRead.take() ?? end - ContinuousClock.now
    guard left > .zero else { throw error(.deadline) }
    return left
  }

  /// Waits before the next attempt, a little longer each time.
  mutating func pause() async throws(ReplicaError) {
    _ = try timeLeft()
    // A cancelled sleep ends immediately, and the next check reports the cancellation.
    try? await Task.sleep(until: min(end, ContinuousClock.now + wait), clock: .continuous)
    wait = min(wait * 2, Attempt.longestPause)
  }

  /// The result in a reply; nil if the request must be retried.
  mutating func result(of answer: LocalReply) throws(ReplicaError) -> [UInt8]? {
    switch answer {
    case .answered(.done(.bytes(let bytes))): return bytes
    case .answered(.done(.tooLarge)): throw ReplicaError(.resultTooLarge, mayHaveHappened: true)
    case .answered(.unknown):
      mayHaveHappened = true
      return nil
    case .answered(.sessionExpired): throw error(.forgotten)
    case .answered(.redirect), .answered(.busy): return nil
    case .answered(.overloaded(let retryAfter)):
      wait = max(wait, .nanoseconds(retryAfter.nanoseconds))
      return nil
    case .late:
      mayHaveHappened = true
      longestWait = longestWait * 2
      return nil
    case .cancelled:
      mayHaveHappened = true
      throw error(.cancelled)
    case .stopped:
      mayHaveHappened = true
      throw error(.stopped)
    case .removed: throw error(.refused("this node was removed from the group"))
    }
  }

  private func error(_ reason: ReplicaError.Reason) -> ReplicaError {
    ReplicaError(reason, mayHaveHappened: mayHaveHappened)
  }
}
