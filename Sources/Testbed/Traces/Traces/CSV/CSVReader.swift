/// Reads a trace file row by row, strictly, holding one row and one block of the file at a time.
package struct CSVReader<Row: TraceRow>: ~Copyable {
  private var decoder: RowDecoder

  /// Opens a file and checks its header; lines longer than `lineLimit` bytes are rejected.
  ///
  /// A file that ends within its header, or is empty, has no rows and is truncated. `isSampled` says that the file
  /// belongs to a sampled run, whose weighted durations may exceed the interval that they were measured in.
  package init(path: String, lineLimit: Int = 1 << 20, isSampled: Bool = false) throws(TraceError) {
    decoder = try RowDecoder(path: path, schema: Row.schema, lineLimit: lineLimit)
    decoder.isSampled = isSampled
    isEmpty = decoder.records.line == 1 && decoder.records.fields.isEmpty
  }

  private let isEmpty: Bool

  /// The next row; nil at the end of the file. A truncated last line is ignored.
  package mutating func next() throws(TraceError) -> Row? {
    guard !isEmpty, try decoder.advance() else { return nil }
    return try Row(from: &decoder)
  }

  /// Whether the file is truncated; valid once ``next()`` has returned nil.
  package var isTruncated: Bool { isEmpty || decoder.records.isTruncated }

  /// All rows of a file, and whether it is truncated.
  package static func readAll(
    path: String, lineLimit: Int = 1 << 20, isSampled: Bool = false
  ) throws(TraceError) -> (rows: [Row], isTruncated: Bool) {
    var reader = try CSVReader(path: path, lineLimit: lineLimit, isSampled: isSampled)
    var rows: [Row] = []
    while let row = try reader.next() { rows.append(row) }
    return (rows, reader.isTruncated)
  }
}
