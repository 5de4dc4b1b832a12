/// The on-disk settings of a write-ahead log.
package struct StorageSettings: Hashable, Sendable {
  /// The segment size, a multiple of 512.
  package var segmentBytes = 64 << 20
  /// The free space to keep in addition to existing segments. Below it, the disk counts as nearly full.
  package var reserveBytes = 128 << 20
  /// The number of buffered bytes that triggers a durable write even if more requests are queued.
  package var batchBytes = 4 << 20
  /// How many bytes of a snapshot are written between two durable writes of the log.
  package var snapshotChunkBytes = 1 << 20
  /// How many segments that are no longer needed are kept for reuse.
  package var spareSegments = 2
  /// The bytes of zeros written after a small batch that reaches preallocated space; a multiple of 512. The first write
  /// to such space also syncs file system metadata, and the zeros amortise that over many batches.
  package var zeroedBytes = 0

  package init() {}
}

/// Whether the disk has enough free space.
package enum StorageSpace: Hashable, Sendable {
  /// More than the reserve is free.
  case ample
  /// At most the reserve is left, until compaction or an operator frees space. The host tells its node, which then
  /// avoids leadership.
  case nearlyFull(available: Int, needed: Int)

  package var isAmple: Bool { self == .ample }
}
