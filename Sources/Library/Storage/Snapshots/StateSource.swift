import Raft

/// The bytes of a state in pieces, for files that are written without all of them in memory.
package protocol StateSource {
  /// How many bytes there are.
  var count: Int { get }
  /// The next piece, of 64 KiB but for the last one; nil after that.
  mutating func next() throws(StorageError) -> [UInt8]?
}

extension SnapshotFile {
  /// Appends a chunk with its head to what is to be written; the chunk's checksum.
  package static func append(_ chunk: [UInt8], number: Int, to buffer: inout [UInt8]) -> UInt32 {
    let head = chunk.withUnsafeBytes { chunkHead($0, number: number) }
    withUnsafeBytes(of: (head.length.littleEndian, head.checksum.littleEndian)) { buffer.append(contentsOf: $0) }
    buffer.append(contentsOf: chunk)
    return head.checksum
  }

  /// Writes a snapshot whose content comes piece by piece, and gives it its name, durably.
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
