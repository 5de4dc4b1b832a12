import Glibc
import ProcessIntrinsics
import Raft

/// A snapshot file being written. Chunks are written sequentially, and the header when the log takes over the file.
struct SnapshotDraft: Sendable {
  /// The draft's file, removed when its last reference is released unless the log has renamed it.
  final class File: Sendable {
    let open: OpenFile
    private let files: DiskFiles

    init(_ open: OpenFile, in files: DiskFiles) {
      self.open = open
      self.files = files
    }

    deinit { try? files.remove(open.name) }
  }

  /// What the log needs to know about a file that is complete except for its header.
  struct Finished: Sendable {
    let file: File
    /// The checksums of the chunks.
    let checksums: ContiguousArray<UInt32>
    let fileBytes: Int
  }

  /// The bytes written between syncs, so that the log's own writes do not wait for a whole large snapshot.
  private static let bytesPerSync = 4 << 20

  private let file: File
  /// Whether writes block on the disk.
  private let waitsForDisk: Bool
  private let start: Int
  private var end: Int
  private var synchronized: Int
  private var checksums: ContiguousArray<UInt32> = []
  /// Buffered bytes that do not fill a chunk yet.
  private var rest: [UInt8] = []
  private(set) var count = 0

  /// Starts a snapshot's file, leaving space for its header.
  init(_ description: SnapshotDescription, _ file: File, waitsForDisk: Bool) {
    self.file = file
    self.waitsForDisk = waitsForDisk
    start = SnapshotFile.header(description, number: 0, content: 0).count
    (end, synchronized) = (start, start)
  }

  mutating func append(_ bytes: [UInt8]) throws(StorageError) {
    count += bytes.count
    rest.append(contentsOf: bytes)
    guard rest.count >= SnapshotFile.chunkBytes else { return }
    let whole = rest.count - rest.count % SnapshotFile.chunkBytes
    try write(through: whole)
    rest.removeFirst(whole)
    guard end - synchronized >= SnapshotDraft.bytesPerSync else { return }
    if waitsForDisk {
      guard fdatasync(file.open.descriptor) == 0 else { throw .failed("synchronize", file.open.name) }
    } else {
      // Start writeback, so that the later fsync is short. Correctness does not depend on it.
      _ = file_write_begin(file.open.descriptor, off_t(synchronized), off_t(end - synchronized))
    }
    synchronized = end
  }

  /// Writes the remaining bytes and completes the content.
  mutating func finish() throws(StorageError) -> SnapshotBytes {
    try write(through: rest.count)
    let finished = Finished(file: file, checksums: checksums, fileBytes: end)
    return SnapshotBytes(StoredContent(file.open, from: start, count: count, draft: finished))
  }

  /// Writes the first `limit` buffered bytes as chunks.
  private mutating func write(through limit: Int) throws(StorageError) {
    var buffer: [UInt8] = []
    buffer.reserveCapacity(limit + (limit / SnapshotFile.chunkBytes + 1) * SnapshotFile.chunkHead)
    for place in stride(from: 0, to: limit, by: SnapshotFile.chunkBytes) {
      let chunk = Array(rest[place..<min(place + SnapshotFile.chunkBytes, limit)])
      checksums.append(SnapshotFile.append(chunk, number: checksums.count, to: &buffer))
    }
    var done = 0
    while done < buffer.count {
      let count = buffer.withUnsafeBytes {
        pwrite(file.open.descriptor, $0.baseAddress! + done, $0.count - done, off_t(end + done))
      }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw .failed("write", file.open.name, count == 0 ? EIO : errno) }
      done += count
    }
    end += buffer.count
  }
}
