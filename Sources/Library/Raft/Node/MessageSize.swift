/// The adaptive size limit for a leader's append messages: the bytes that the group commits in one heartbeat interval.
///
/// A heartbeat overtakes queued messages, but not the one being sent. On a slow link a message of
/// ``Settings/maximumBytesPerMessage`` takes longer than an election timeout.
struct MessageSize: Sendable {
  /// The limit for an idle group. A send queue allows this many bytes ahead of urgent messages anyway.
  static let least = 64 << 10

  /// The maximum bytes of entries in one message, unless the settings allow fewer.
  private(set) var limit = MessageSize.least
  /// The bytes committed since the last heartbeat.
  var committedBytes = 0

  /// Ends a heartbeat interval. Messages stay large enough to fill a follower's window.
  mutating func update(_ settings: Settings) {
    limit = max(Self.least, settings.maximumInflightBytes / max(1, settings.maximumInflightMessages), committedBytes)
    committedBytes = 0
  }
}
