import Raft

/// Reads a backup file. The whole file is verified before the first byte is returned.
package struct BackupReader<Files: FileSystem>: StateSource {
  /// The backup's metadata.
  package let description: BackupDescription
  /// The size of the state in bytes.
  package private(set) var count = 0
  private var files: Files
  private let file: Files.File
  private let name: String
  private let size: Int
  private var place = BackupFile.headerBytes
  private var chunks = 0
  private var done = 0
  private var fingerprint: UInt32
  private let firstFingerprint: UInt32
  private var isOver = false

  /// Verifies the whole file; the error says what is wrong, and where.
  package init(_ name: String, in files: Files) throws(StorageError) {
    self.files = files
    self.name = name
    file = try self.files.open(name, .read)
    size = try self.files.size(of: file)
    let header = try self.files.bytes(of: file, limit: BackupFile.headerBytes)
    description = try BackupFile.description(header, of: name)
    firstFingerprint = SnapshotFile.fingerprint(header)
    fingerprint = firstFingerprint
    while try next() != nil {}
    count = done
    rewind()
  }

  private mutating func rewind() {
    (place, chunks, done, fingerprint, isOver) = (BackupFile.headerBytes, 0, 0, firstFingerprint, false)
  }

  package mutating func next() throws(StorageError) -> [UInt8]? {
    if isOver { return nil }
    let head = try part(8, "a chunk, or the end of the backup")
    let (length, stored) = head.withUnsafeBytes {
      (Int($0.baseAddress!.get(UInt32.self, at: 0)), $0.baseAddress!.get(UInt32.self, at: 4))
    }
    guard length > 0 else {
      try readEnd()
      return nil
    }
    guard length <= SnapshotFile.chunkBytes, done % SnapshotFile.chunkBytes == 0 else {
      throw .damaged(
        name, place, found: "a chunk of \(length) bytes",
        expected: done % SnapshotFile.chunkBytes == 0 ? "at most \(SnapshotFile.chunkBytes)" : "the end of the backup")
    }
    place += 8
    let chunk = try part(length, "\(length) bytes of a chunk")
    let computed = chunk.withUnsafeBytes { SnapshotFile.chunkHead($0, number: chunks).checksum }
    guard stored == computed else {
      throw .damaged(
        name, place - 4, found: "checksum 0x\(hex(stored))", expected: "0x\(hex(computed)), that of the chunk")
    }
    fingerprint = SnapshotFile.fingerprint(fingerprint, adding: stored)
    place += length
    chunks += 1
    done += length
    return chunk
  }

  private mutating func readEnd() throws(StorageError) {
    let found = try part(BackupFile.endBytes, "the end of the backup")
    let expected = BackupFile.end(chunks: chunks, count: done, fingerprint: fingerprint)
    if let wrong = zip(found, expected).enumerated().first(where: { $0.element.0 != $0.element.1 })?.offset {
      throw .damaged(
        name, place + wrong, found: "the end of another state",
        expected: "that of \(done) bytes in \(chunks) chunks with these checksums")
    }
    guard size == place + BackupFile.endBytes else {
      throw .damaged(
        name, place + BackupFile.endBytes, found: "\(size - place - BackupFile.endBytes) more bytes",
        expected: "the end of the file")
    }
    isOver = true
  }

  /// Reads exactly `count` bytes; a short read means that the file is truncated.
  private mutating func part(_ count: Int, _ what: String) throws(StorageError) -> [UInt8] {
    let bytes = try files.bytes(of: file, at: place, limit: count)
    guard bytes.count == count else {
      throw .damaged(name, place + bytes.count, found: "the end of the file", expected: what)
    }
    return bytes
  }
}

extension BackupFile {
  /// Reads the header of a backup.
  static func description(_ header: [UInt8], of name: String) throws(StorageError) -> BackupDescription {
    guard header.count == headerBytes else {
      throw .damaged(name, header.count, found: "the end of the file", expected: "the header of a backup")
    }
    let (words, version, chunk, stored, computed) = header.withUnsafeBytes { buffer in
      let start = buffer.baseAddress!
      return (
        (0..<6).map { start.get(UInt64.self, at: 8 * $0) }, start.get(UInt32.self, at: 8),
        start.get(UInt32.self, at: 12), start.get(UInt32.self, at: 52),
        CRC32C.checksum(UnsafeRawBufferPointer(rebasing: buffer[..<52]))
      )
    }
    guard words[0] == magic else {
      throw .damaged(name, 0, found: "0x\(hex(words[0]))", expected: "0x\(hex(magic)), a backup")
    }
    guard version == self.version else {
      throw .damaged(
        name, 8, found: "format \(version)", expected: "\(self.version), the one that this program reads")
    }
    guard stored == computed else {
      throw .damaged(name, 52, found: "checksum 0x\(hex(stored))", expected: "0x\(hex(computed)), that of the header")
    }
    guard chunk == UInt32(SnapshotFile.chunkBytes) else {
      throw .damaged(name, 12, found: "chunks of \(chunk) bytes", expected: "\(SnapshotFile.chunkBytes)")
    }
    return BackupDescription(
      cluster: ClusterID(high: words[2], low: words[3]),
      last: LogPosition(index: LogIndex(words[4]), term: Term(words[5])))
  }
}
