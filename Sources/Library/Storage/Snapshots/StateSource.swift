import Raft

/// Streams an encoded state in chunks, so that a file can be written without holding the whole state in memory.
package protocol StateSource {
  /// The total size in bytes.
  var count: Int { get }
  /// The next chunk, which is 64 KiB unless it is the last; nil at the end.
  mutating func next() throws(StorageError) -> [UInt8]?
}

extension SnapshotFile {
  /// Appends a chunk and its header to the write buffer, and returns the chunk's checksum.
  static func append(_ chunk: [UInt8], number: Int, to buffer: inout [UInt8]) -> UInt32 {
    let head = chunk.withUnsafeBytes { chunkHead($0, number: number) }
    withUnsafeBytes(of: (head.length.littleEndian, head.checksum.littleEndian)) { buffer.append(contentsOf: $0) }
    buffer.append(contentsOf: chunk)
    return head.checksum
  }

  /// Streams a snapshot to a temporary file, then durably renames it.
  static func write<Files: FileSystem, Source: StateSource>(
    _ description: SnapshotDescription, number: UInt64, _ source: inout Source, in files: inout Files
  ) throws(StorageError) -> SnapshotReference {
    let header = header(description, number: number, content: source.count)
    let file = try files.create(FileName.unfinishedSnapshot)
    try files.writeAll(header, to: file, at: 0)
    var (end, chunks, sum) = (header.count, 0, fingerprint(header))
    var buffer: [UInt8] = []
    while let piece = try source.next() {
      buffer.removeAll(keepingCapacity: true)
      sum = fingerprint(sum, adding: append(piece, number: chunks, to: &buffer))
      try files.writeAll(buffer, to: file, at: end)
      end += buffer.count
      chunks += 1
    }
    try files.synchronize(file)
    try files.rename(FileName.unfinishedSnapshot, to: name(number))
    try files.synchronizeDirectory()
    return SnapshotReference(number: number, last: description.last, fileBytes: UInt64(end), fingerprint: sum)
  }
}
