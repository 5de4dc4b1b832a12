import Raft

/// The records appended since the last batch was written, and the resulting log state.
struct OpenBatch: ~Copyable {
  /// The log's state, including the appended records.
  var image: LogImage
  var buffer = BatchBuffer()
  var effect = BatchEffect()
  /// The last write that was appended.
  var appended = WriteSequence(0)
  /// Whether an operation on the log is in progress or has thrown.
  var isUnusable = false

  init(image: LogImage) { self.image = image }

  /// The bytes that wait to be written.
  var bytes: Int { buffer.isEmpty ? 0 : buffer.sectors * Sector.bytes }

  /// Appends a write; writes must arrive in order.
  mutating func append(_ write: Write) throws(StorageError) {
    try begin()
    if let state = write.hardState { image.hardState = state }
    if let first = try image.applyWrite(first: write.firstIndex, count: write.entries.count) {
      effect.recordWrite(first: first, end: image.end)
    }
    buffer.put(write)
    guard buffer.sectors < Int(UInt32.max) / Sector.bytes else {
      throw .tooLarge(bytes: bytes, limit: Int(UInt32.max))
    }
    appended = write.sequence
    isUnusable = false
  }

  /// Begins an operation, unless one has thrown before.
  mutating func begin() throws(StorageError) {
    guard !isUnusable else { throw .failedBefore }
    isUnusable = true
  }
}
