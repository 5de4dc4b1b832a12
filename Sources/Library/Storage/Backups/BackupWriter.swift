import Raft

/// Streams a backup to a file, which has a temporary name until it is complete and durable.
package struct BackupWriter<Files: FileSystem>: Sendable {
  private let name: String
  /// The file's temporary name.
  package let unfinishedName: String
  private let file: Files.File
  /// Bytes that do not fill a chunk yet.
  private var waiting: [UInt8] = []
  private var buffer: [UInt8] = []
  private var chunks = 0
  private var fingerprint: UInt32
  private var fileBytes: Int
  /// The number of state bytes appended so far.
  package private(set) var count = 0

  /// Starts a backup file, which must not exist; `mark` distinguishes concurrent attempts.
  package init(
    _ name: String, _ description: BackupDescription, mark: UInt32, in files: inout Files
  ) throws(StorageError) {
    self.name = name
    unfinishedName = "\(name).unfinished-\(hex(mark, digits: 8))"
    try BackupWriter.expectNone(name, in: &files)
    file = try files.create(unfinishedName)
    let header = BackupFile.header(description)
    try files.writeAll(header, to: file, at: 0)
    fileBytes = header.count
    fingerprint = SnapshotFile.fingerprint(header)
  }

  /// Appends the next bytes of the state.
  package mutating func append(_ bytes: [UInt8], in files: inout Files) throws(StorageError) {
    waiting.append(contentsOf: bytes)
    var start = 0
    while waiting.count - start >= SnapshotFile.chunkBytes {
      put(Array(waiting[start..<start + SnapshotFile.chunkBytes]))
      start += SnapshotFile.chunkBytes
    }
    waiting.removeFirst(start)
    try write(in: &files)
  }

  /// Makes the file durable and gives it its final name. Returns its size in bytes.
  package mutating func finish(in files: inout Files) throws(StorageError) -> Int {
    if !waiting.isEmpty { put(waiting) }
    buffer.append(contentsOf: BackupFile.end(chunks: chunks, count: count, fingerprint: fingerprint))
    try write(in: &files)
    try files.synchronize(file)
    try BackupWriter.expectNone(name, in: &files)
    try files.rename(unfinishedName, to: name)
    try files.synchronizeDirectory()
    return fileBytes
  }

  private mutating func put(_ chunk: [UInt8]) {
    fingerprint = SnapshotFile.fingerprint(
      fingerprint, adding: SnapshotFile.append(chunk, number: chunks, to: &buffer))
    chunks += 1
    count += chunk.count
  }

  private mutating func write(in files: inout Files) throws(StorageError) {
    guard !buffer.isEmpty else { return }
    try files.writeAll(buffer, to: file, at: fileBytes)
    fileBytes += buffer.count
    buffer.removeAll(keepingCapacity: true)
  }

  private static func expectNone(_ name: String, in files: inout Files) throws(StorageError) {
    guard try !files.list().contains(name) else {
      throw .file(FileError(operation: "create", file: name, reason: .exists))
    }
  }
}
