import Raft

/// The durable state of one member: a segmented log of writes and snapshot markers, plus snapshot files.
///
/// A log has one owner. Appends are durable once ``flush()`` returns, and all appends between two flushes are atomic.
/// After an error, the log rejects all operations. `docs/storage-formats.md` describes the files.
package final class WriteAheadLog<Files: FileSystem> {
  /// Whose log it is.
  package let identity: StorageIdentity
  /// How it uses its disk.
  package let settings: StorageSettings
  /// The files; public for those who look at simulated ones.
  package var files: Files

  /// The lock, held as long as the log is open.
  private let lock: Files.File
  /// The batch being built. It is one value, so that an append needs only one exclusivity check.
  var batch: OpenBatch
  /// What the log amounts to without what is not durable yet.
  var durable: LogImage
  var segments: [Segment]
  /// The last segment, and the sector at which its next batch starts.
  var current: Files.File
  var place: Int
  /// Up to which sector the last segment is known to have been written to, with whatever.
  var written = 0
  var lastBatch: UInt64
  var nextBatch: UInt64
  var nextSnapshot: UInt64
  /// Segments that are set aside: files that have their room, and perhaps batches of an earlier use.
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

  /// The bytes that wait for the next ``flush()``, snapshots aside.
  package var bufferedBytes: Int { batch.bytes }
  /// Whether a snapshot is being written: ``flush()`` is to be called again.
  package var isStaging: Bool { staging != nil || !waitingSnapshots.isEmpty }

  /// The numbers of the oldest segment and of the last one.
  package var segmentNumbers: ClosedRange<UInt64> { segments[0].number...segments[segments.count - 1].number }

  /// Takes a write, in order: durable after the next ``flush()``.
  package func append(_ write: Write) throws(StorageError) { try batch.append(write) }

  /// Takes a snapshot, in order: each ``flush()`` writes a part of it, and the one that writes the last part reports it.
  /// Writes that are appended meanwhile go first; those that a replacing snapshot voids carry no entries.
  package func append(_ save: SnapshotSave) throws(StorageError) {
    try begin()
    waitingSnapshots.append(save)
    batch.isUnusable = false
  }

  /// Makes durable all writes that were appended, and goes on with the snapshots; what is durable now.
  package func flush() throws(StorageError) -> Flushed {
    try begin()
    try writeBatch()
    var flushed = Flushed(through: batch.appended, snapshot: nil)
    if let save = try advanceSnapshots() { flushed.snapshot = save }
    batch.isUnusable = false
    return flushed
  }

  /// Sets the next segment aside, off the path of the writes; whether the disk has room for what is to come.
  package func maintain() throws(StorageError) -> StorageSpace {
    try begin()
    let space = try prepareSpare()
    batch.isUnusable = false
    return space
  }

  /// What is durable.
  package struct Flushed: Sendable {
    /// The last write that is durable, with all before it.
    package var through: WriteSequence
    /// The snapshot that became durable, if one did.
    package var snapshot: SnapshotSave?
  }

  private func begin() throws(StorageError) { try batch.begin() }
}
