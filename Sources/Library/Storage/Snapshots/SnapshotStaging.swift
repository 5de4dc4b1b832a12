import Raft

/// Writes a snapshot to its file incrementally, so that the log's writes need not wait for all of it.
struct SnapshotStaging<Files: FileSystem> {
  let save: SnapshotSave
  private let number: UInt64
  private let name: String
  private let file: Files.File
  private var contentDone = 0
  private var fileBytes: Int
  private var chunks = 0
  private var fingerprint: UInt32
  private var buffer: [UInt8] = []

  /// Creates the file under a name that recovery ignores, or takes over the snapshot's draft file.
  init(_ save: SnapshotSave, number: UInt64, in files: inout Files) throws(StorageError) {
    self.save = save
    self.number = number
    let draft = save.content.stored?.draft
    name = draft?.file.open.name ?? FileName.unfinishedSnapshot
    file = draft == nil ? try files.create(name) : try files.open(name, .write)
    let header = SnapshotFile.header(save.description, number: number, content: save.content.count)
    try files.writeAll(header, to: file, at: 0)
    fileBytes = header.count
    fingerprint = SnapshotFile.fingerprint(header)
    guard let draft else { return }
    (contentDone, fileBytes, chunks) = (save.content.count, draft.fileBytes, draft.checksums.count)
    for checksum in draft.checksums { fingerprint = SnapshotFile.fingerprint(fingerprint, adding: checksum) }
  }

  /// Writes the next `limit` bytes or slightly more, and returns whether the snapshot is complete.
  mutating func advance(by limit: Int, in files: inout Files) throws(StorageError) -> Bool {
    buffer.removeAll(keepingCapacity: true)
    while contentDone < save.content.count, buffer.count < limit {
      let chunk = try save.content.part(from: contentDone, limit: SnapshotFile.chunkBytes)
      let checksum = SnapshotFile.append(chunk, number: chunks, to: &buffer)
      fingerprint = SnapshotFile.fingerprint(fingerprint, adding: checksum)
      chunks += 1
      contentDone += chunk.count
    }
    if !buffer.isEmpty { try files.writeAll(buffer, to: file, at: fileBytes) }
    fileBytes += buffer.count
    // Sync each part, so that a single final fsync of a large snapshot does not stall the log.
    try files.synchronize(file)
    return contentDone == save.content.count
  }

  /// Durably renames the complete file to its final name.
  func finish(in files: inout Files) throws(StorageError) -> SnapshotReference {
    try files.rename(name, to: SnapshotFile.name(number))
    try files.synchronizeDirectory()
    return SnapshotReference(
      number: number, last: save.description.last, fileBytes: UInt64(fileBytes), fingerprint: fingerprint)
  }
}

extension SnapshotFile {
  /// Writes a storage's initial snapshot: a configuration at position zero, and no content.
  static func setUp<Files: FileSystem>(
    _ bootstrap: Configuration, number: UInt64, in files: inout Files
  ) throws(StorageError) -> SnapshotReference {
    let description = SnapshotDescription(last: .zero, configuration: bootstrap)
    let header = SnapshotFile.header(description, number: number, content: nil)
    let file = try files.create(FileName.unfinishedSnapshot)
    try files.writeAll(header, to: file, at: 0)
    try files.synchronize(file)
    try files.rename(FileName.unfinishedSnapshot, to: SnapshotFile.name(number))
    try files.synchronizeDirectory()
    return SnapshotReference(
      number: number, last: .zero, fileBytes: UInt64(header.count), fingerprint: SnapshotFile.fingerprint(header))
  }
}
