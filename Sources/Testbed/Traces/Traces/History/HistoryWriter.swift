import Raft
import RaftKeyValue
import RaftRecords

/// Writes `history.jsonl` line by line as commands end.
///
/// The first command on a preloaded key is preceded by a put that ended before time zero. That gives checkers the key's
/// initial value, and unused keys take no space.
package final class HistoryWriter {
  private var output = OutputBytes(capacity: OutputFile.blockSize + 4096)
  private let file: OutputFile
  private let initial: PreparedKeys?
  /// A bit for each initial key, by index: whether its line was written.
  private var introduced: [UInt64] = []

  /// Creates the file, which must not exist; `initial` are the keys that exist at the start.
  package init(path: String, initial: PreparedKeys? = nil) throws(TraceError) {
    file = try OutputFile(path: path)
    self.initial = initial
  }

  /// Appends a finished command; writes to the file when a block is full.
  package func write(_ record: CommandRecord, names: NameTable) throws(TraceError) {
    if let initial {
      if let keys = record.operation.severalKeys {
        for key in keys { try introduce(key, of: initial) }
      } else {
        try introduce(record.operation.key, of: initial)
      }
    }
    try write(HistoryEntry(record, names: names))
  }

  private func introduce(_ key: Key, of initial: PreparedKeys) throws(TraceError) {
    guard let place = initial.place(of: key) else { return }
    let (word, bit) = (place / 64, UInt64(1) << UInt64(place % 64))
    while introduced.count <= word { introduced.append(0) }
    guard introduced[word] & bit == 0 else { return }
    introduced[word] |= bit
    try write(HistoryEntry(initial: initial.entry(at: place), number: place + 1))
  }

  /// Appends an entry; writes to the file when a block is full.
  package func write(_ entry: HistoryEntry) throws(TraceError) {
    output.append(entry)
    file.rows += 1
    if output.count >= OutputFile.blockSize { try flush() }
  }

  /// Writes all buffered lines to the file.
  package func flush() throws(TraceError) { try file.write(&output) }

  /// Flushes and closes the file, and returns its digest.
  package func close() throws(TraceError) -> FileDigest {
    try flush()
    return try file.close()
  }
}
