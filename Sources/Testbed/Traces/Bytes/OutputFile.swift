import RaftBase

/// What a finished file holds.
package struct FileDigest: Hashable, Sendable {
  /// Its name in the run directory.
  package var name: String
  /// How many rows it has, the header not counted.
  package var rows: Int
  /// Its length in bytes.
  package var bytes: Int
  /// The CRC-32 of its bytes as eight hexadecimal digits.
  package var crc32: String

  /// Makes a digest.
  package init(name: String, rows: Int, bytes: Int, crc32: String) {
    self.name = name
    self.rows = rows
    self.bytes = bytes
    self.crc32 = crc32
  }
}

/// A file that is written from its beginning to its end, with its checksum.
final class OutputFile {
  /// How many bytes are gathered before they are written.
  static let blockSize = 1 << 16

  /// How many rows were put into it.
  var rows = 0

  private let file: OpenFile<TraceError>
  private var crc = CRC32()
  private var bytes = 0
  private var failure: TraceError?

  /// Creates a file, which must not exist.
  init(path: String) throws(TraceError) { file = try .create(path) }

  /// Takes ownership of an open file.
  init(descriptor: Int32, path: String) { file = OpenFile(descriptor: descriptor, path: path) }

  /// Writes all the bytes gathered and empties the buffer, also on failure: what cannot be written is not kept.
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
