import Synchronization

/// Sessions with the group, by which it knows a repeated command again. A session has one command at a time, so there are as many as
/// commands were ever under way at once.
final class SessionPool: Sendable {
  /// A session.
  struct Session: Sendable {
    /// Its name, which no other session in the group has.
    var client: UInt64
    /// The number of its last command.
    var sequence: UInt64 = 0
  }

  private let idle = Mutex<[Session]>([])

  /// A session that nobody uses: the one that was used last, so that few are ever in use.
  func take() -> Session {
    idle.withLock { $0.popLast() } ?? Session(client: UInt64.random(in: 1 ... .max))
  }

  /// Takes a session back. Whatever became of its last command, the next one has a higher number, and the group forgets the last one.
  func give(back session: Session) { idle.withLock { $0.append(session) } }
}
