import RaftBase

/// Tables that a spec names by their paths.
enum TableFile {
  static let byteLimit = 16 << 20

  /// Whether the text ends in a table's file extension (case-insensitive) or in one of `others`. Workbooks are
  /// included, so that the reader can explain how to export them.
  static func isNamed(by text: String, or others: [String] = []) -> Bool {
    let name = text.lowercased()
    return ([".csv", ".tsv", ".tab", ".txt", ".dat", ".xlsx", ".xls", ".ods"] + others).contains { name.hasSuffix($0) }
  }
}

extension SpecReading {
  /// Reads and parses a table that the spec names; nil after reporting an error.
  ///
  /// `read` gets the bytes; its notes on what it ignored or assumed become warnings. Results are cached, so `options`
  /// must contain every other input that affects the result.
  func readTable<Value: Sendable>(
    _ path: String, _ key: String, options: String = "",
    _ read: (_ bytes: [UInt8], _ noting: (TableNote) -> Void) throws(UserFileError) -> Value
  ) -> Value? {
    let table = (TableCache.current ?? TableCache()).table(at: path, options: options) {
      var notes: [TableNote] = []
      let value = parse(path, key) { bytes throws(UserFileError) in try read(bytes) { notes.append($0) } }
      return value.map { (value: $0, notes: notes) }
    }
    for note in table?.notes ?? [] { warn(key, note.description(of: path)) }
    return table?.value
  }
}
