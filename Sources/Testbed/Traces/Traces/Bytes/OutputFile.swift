import RaftBase

/// The size and checksum of a finished file.
package struct FileDigest: Hashable, Sendable {
  /// Its name in the run directory.
  package var name: String
  /// The number of rows, excluding the header.
  package var rows: Int
  /// Its length in bytes.
  package var bytes: Int
  /// The CRC-32 of its bytes as eight hexadecimal digits.
  package var crc32: String

  package init(name: String, rows: Int, bytes: Int, crc32: String) {
    self.name = name
    self.rows = rows
    self.bytes = bytes
    self.crc32 = crc32
  }
}

/// A sequentially written file with a running checksum.
final class OutputFile {
  /// How many bytes are buffered before they are written.
  static let blockSize = 1 << 16

  /// The number of rows appended.
  var rows = 0

  private let file: OpenFile<TraceError>
  private var crc = CRC32()
  private var bytes = 0
  private var failure: TraceError?

  /// Creates a file, which must not exist.
  init(path: String) throws(TraceError) { file = try .create(path) }

  /// Takes ownership of an open file.
  init(descriptor: Int32, path: String) { file = OpenFile(descriptor: descriptor, path: path) }

  /// Writes the buffered bytes and empties the buffer, even on failure: unwritten bytes are discarded.
  func write(_ output: inout OutputBytes) throws(TraceError) {
    defer { output.removeAll() }
    if let failure { throw failure }
    do {
      try output.withBytes { (block) throws(TraceError) in
        try file.writeAll(block)
        crc.update(block)
        bytes += block.count
      }
    } catch {
      failure = error
      throw error
    }
  }

  /// Closes the file.
  func close() throws(TraceError) -> FileDigest {
    if let failure { throw failure }
    try file.close()
    let name = file.path.split(separator: "/").last.map(String.init) ?? file.path
    return FileDigest(name: name, rows: rows, bytes: bytes, crc32: crc.hexadecimal)
  }
}
