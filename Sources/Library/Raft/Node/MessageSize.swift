/// How large a leader's append messages may be: what the group commits in one heartbeat interval.
///
/// A heartbeat overtakes the messages that wait, but not the one being sent. On a slow link a message of
/// ``Settings/maximumBytesPerMessage`` takes longer than an election timeout.
struct MessageSize: Sendable {
  /// The limit of an idle group; a send queue holds as much ahead of urgent messages anyway.
  static let least = 64 << 10

  /// The most bytes of entries in one message, unless the settings allow fewer.
  private(set) var limit = MessageSize.least
  /// The bytes committed since the last heartbeat.
  var committedBytes = 0

  /// Ends a heartbeat interval. Messages stay large enough to fill a follower's window.
  mutating func update(_ settings: Settings) {
    limit = max(Self.least, settings.maximumInflightBytes / max(1, settings.maximumInflightMessages), committedBytes)
    committedBytes = 0
  }
}
