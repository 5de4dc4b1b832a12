import Raft

/// The durable state of one member: a segmented log of writes and snapshot markers, plus snapshot files.
///
/// A log has one owner. Appends are durable once ``flush()`` returns, and all appends between two flushes are atomic.
/// After an error, the log rejects all operations. `docs/reference/library/storage.md` describes the files.
package final class WriteAheadLog<Files: FileSystem> {
  /// The identity of the log's owner.
  package let identity: StorageIdentity
  package let settings: StorageSettings
  /// The files, exposed so that callers can inspect simulated ones.
  package var files: Files

  /// The lock, held as long as the log is open.
  private let lock: Files.File
  /// The batch being built. It is one value, so that an append needs only one exclusivity check.
  var batch: OpenBatch
  /// The log's durable state, excluding unflushed appends.
  var durable: LogImage
  var segments: [Segment]
  /// The last segment, and the sector at which its next batch starts.
  var current: Files.File
  var place: Int
  /// The sector up to which the last segment is known to have been written, with any content.
  var written = 0
  var lastBatch: UInt64
  var nextBatch: UInt64
  var nextSnapshot: UInt64
  /// Spare segments: preallocated files, which may hold batches from an earlier use.
  var spares: [(name: String, wasUsed: Bool)] = []
  var nextSpare: UInt64 = 1
  var waitingSnapshots: [SnapshotSave] = []
  var staging: SnapshotStaging<Files>?
  #if Mutants
    /// The active mutant, if any.
    var mutant: StorageMutant?
  #endif

  init(
    files: Files, lock: Files.File, identity: StorageIdentity, settings: StorageSettings, image: LogImage,
    segments: [Segment], current: Files.File, place: Int, lastBatch: UInt64, nextBatch: UInt64, nextSnapshot: UInt64
  ) {
    self.files = files
    self.lock = lock
    self.identity = identity
    self.settings = settings
    batch = OpenBatch(image: image)
    durable = image
    self.segments = segments
    self.current = current
    self.place = place
    self.lastBatch = lastBatch
    self.nextBatch = nextBatch
    self.nextSnapshot = nextSnapshot
  }

  /// The bytes that wait for the next ``flush()``, excluding snapshots.
  package var bufferedBytes: Int { batch.bytes }
  /// Whether a snapshot is being written, in which case ``flush()`` must be called again.
  package var isStaging: Bool { staging != nil || !waitingSnapshots.isEmpty }

  /// The numbers of the oldest segment and of the last one.
  package var segmentNumbers: ClosedRange<UInt64> { segments[0].number...segments[segments.count - 1].number }

  /// Appends a write, in order. It is durable after the next ``flush()``.
  package func append(_ write: Write) throws(StorageError) { try batch.append(write) }

  /// Queues a snapshot, in order. Each ``flush()`` writes a part of it, and the one that writes the last part reports
  /// it. Writes appended meanwhile go first; those that a replacing snapshot supersedes carry no entries.
  package func append(_ save: SnapshotSave) throws(StorageError) {
    try begin()
    waitingSnapshots.append(save)
    batch.isUnusable = false
  }

  /// Makes all appended writes durable, writes the next part of a queued snapshot, and returns what is durable.
  package func flush() throws(StorageError) -> Flushed {
    try begin()
    try writeBatch()
    var flushed = Flushed(through: batch.appended, snapshot: nil)
    if let save = try advanceSnapshots() { flushed.snapshot = save }
    batch.isUnusable = false
    return flushed
  }

  /// Preallocates the next segment off the write path, and returns whether the disk has enough free space.
  package func maintain() throws(StorageError) -> StorageSpace {
    try begin()
    let space = try prepareSpare()
    batch.isUnusable = false
    return space
  }

  /// The result of a flush.
  package struct Flushed: Sendable {
    /// This write and all earlier ones are durable.
    package var through: WriteSequence
    /// The snapshot that became durable, if one did.
    package var snapshot: SnapshotSave?
  }

  private func begin() throws(StorageError) { try batch.begin() }
}
