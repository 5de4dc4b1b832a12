import Raft
import RaftReplica
import RaftRuntime

/// A command or a question on its way: how much time it has left, and what is known of it.
struct Attempt {
  private static let longestPause = Duration.milliseconds(100)

  private let end: ContinuousClock.Instant
  /// How much time there was when the clock was read last, until somebody asks.
  private var justRead: Duration?
  private var wait = Duration.milliseconds(5)
  /// How long an answer may take before it is asked for again: it is lost with the connection that it was to come over, which not
  /// every node notices. Doubles, so that what is large gets through a slow network.
  private var longestWait = Duration.seconds(2)
  /// Whether an attempt may have taken effect.
  var mayHaveHappened = false

  init(_ limit: Duration) {
    end = ContinuousClock.now + limit
    justRead = limit
  }

  /// Refuses what no frame and no snapshot has room for.
  func check(size: Int) throws(ReplicaError) {
    let limit = LocalClient.largestCall
    guard size <= limit else { throw ReplicaError(.tooLarge(bytes: size, limit: limit)) }
  }

  /// How long the next attempt may take.
  mutating func timeForAnswer() throws(ReplicaError) -> TimeSpan { TimeSpan(min(try timeLeft(), longestWait)) }

  private mutating func timeLeft() throws(ReplicaError) -> Duration {
    if Task.isCancelled { throw error(.cancelled) }
    let left = justRead.take() ?? end - ContinuousClock.now
    guard left > .zero else { throw error(.deadline) }
    return left
  }

  /// Waits before the next attempt, a little longer each time.
  mutating func pause() async throws(ReplicaError) {
    _ = try timeLeft()
    // A cancelled sleep ends at once, and the next look says why.
    try? await Task.sleep(until: min(end, ContinuousClock.now + wait), clock: .continuous)
    wait = min(wait * 2, Attempt.longestPause)
  }

  /// The result that an answer has; nil when it is to be asked for again.
  mutating func result(of answer: LocalAnswer) throws(ReplicaError) -> [UInt8]? {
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
    }
  }

  private func error(_ reason: ReplicaError.Reason) -> ReplicaError {
    ReplicaError(reason, mayHaveHappened: mayHaveHappened)
  }
}
