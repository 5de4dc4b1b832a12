/// The limits of a replicated state. They are part of that state: every replica of a group has the same.
package struct StoreLimits: Hashable, Sendable {
  /// The maximum number of sessions; beyond it, the least recently used one expires.
  package var sessions: Int
  /// The longest key in bytes.
  package var keyBytes: Int
  /// The longest value in bytes.
  package var valueBytes: Int

  /// Values below 1 are clamped to 1.
  package init(sessions: Int = 262_144, keyBytes: Int = 4_096, valueBytes: Int = 16 << 20) {
    self.sessions = max(1, sessions)
    self.keyBytes = max(1, keyBytes)
    self.valueBytes = max(1, valueBytes)
  }
}
