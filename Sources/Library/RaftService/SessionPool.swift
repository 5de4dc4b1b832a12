import Synchronization

/// The client sessions by which the group deduplicates retries. A session has one command in flight, so the pool grows
/// to the peak concurrency.
final class SessionPool: Sendable {
  struct Session: Sendable {
    /// The client ID, unique in the group.
    var client: UInt64
    /// The sequence number of its last command.
    var sequence: UInt64 = 0
  }

  private let idle = Mutex<[Session]>([])

  /// The most recently used idle session, which keeps the number of active sessions small.
  func take() -> Session {
    idle.withLock { $0.popLast() } ?? Session(client: UInt64.random(in: 1 ... .max))
  }

  /// Returns a session to the pool. Whatever the outcome of its last command, the next has a higher sequence number and
  /// supersedes it.
  func give(back session: Session) { idle.withLock { $0.append(session) } }
}
