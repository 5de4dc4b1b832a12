/// A decoder's limits. Larger input is rejected before memory is allocated for it.
///
/// Within these limits, a decoded frame's memory is bounded by the bytes actually received, see ``memoryPerByte``, and
/// for a routing by the number of ``groups``, which are placed on a ring.
@usableFromInline
package struct FrameLimits: Hashable, Sendable {
  /// The maximum size in bytes of a frame's body. It must fit the largest single entry: a key, a value and their
  /// encoding overhead.
  package var bodyBytes: Int
  /// The most entries in one message.
  package var entries: Int
  /// The longest key in bytes.
  package var keyBytes: Int
  /// The longest value in bytes.
  package var valueBytes: Int
  /// The largest chunk of a snapshot in bytes.
  package var snapshotChunkBytes: Int
  /// The longest name, address or explanation in bytes of UTF-8.
  package var textBytes: Int
  /// The most members, targets, steps, carried responses or peers in one list.
  package var listLength: Int
  /// The most groups in a routing that a client is sent.
  package var groups: Int

  /// Decoded values take at most this many bytes of memory for each byte of the body, and ``memoryPerFrame`` more.
  package static let memoryPerByte = 40
  /// The fixed memory allowance of a decoded frame, independent of its body size.
  package static let memoryPerFrame = 1_024

  /// Creates limits. The defaults accommodate those of `Settings` and `StoreLimits`. Each limit is raised to at least
  /// 1, and the body size is capped at 1 GiB.
  package init(
    bodyBytes: Int = 32 << 20, entries: Int = 65_536, keyBytes: Int = 4_096, valueBytes: Int = 16 << 20,
    snapshotChunkBytes: Int = 8 << 20, textBytes: Int = 1_024, listLength: Int = 65_536,
    groups: Int = 1_024
  ) {
    self.bodyBytes = min(max(1, bodyBytes), 1 << 30)
    self.entries = max(1, entries)
    self.keyBytes = max(1, keyBytes)
    self.valueBytes = max(1, valueBytes)
    self.snapshotChunkBytes = max(1, snapshotChunkBytes)
    self.textBytes = max(1, textBytes)
    self.listLength = max(1, listLength)
    self.groups = max(1, groups)
  }

  /// The limits before the handshake: nothing longer than a handshake.
  package static let handshake = FrameLimits(bodyBytes: 4_096)
}
