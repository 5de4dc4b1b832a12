/// Writes the rows of one trace file as they come, in blocks of whole rows.
package final class CSVWriter<Row: TraceRow> {
  private var encoder: RowEncoder
  private let file: OutputFile
  private let columns: Int

  /// Creates the file, which must not exist, with its header; `clock` is that of the run.
  package init(path: String, clock: RunClock = RunClock()) throws(TraceError) {
    encoder = RowEncoder(capacity: OutputFile.blockSize + 4096, clock: clock)
    let schema = Row.schema
    file = try OutputFile(path: path)
    columns = schema.columns.count
    encoder.output.append(text: schema.header)
    encoder.output.append(UInt8(ascii: "\n"))
  }

  /// Appends a row; writes to the file when a block is full.
  ///
  /// After an error, every later write to the file throws the same error, and the file keeps what it has: it may end
  /// within a row then, which readers report.
  package func write(_ row: Row) throws(TraceError) {
    row.encode(into: &encoder)
    encoder.endRow(columns: columns)
    file.rows += 1
    if encoder.output.count >= OutputFile.blockSize { try flush() }
  }

  /// Appends rows.
  package func write(contentsOf rows: [Row]) throws(TraceError) {
    // Where they lie: a loop over the array would copy each of them.
    try rows.withUnsafeBufferPointer { (rows) throws(TraceError) in
      for place in rows.indices { try write(rows[place]) }
    }
  }

  /// Hands all rows to the system.
  package func flush() throws(TraceError) { try file.write(&encoder.output) }

  /// Writes what is left, closes the file and tells what it holds.
  package func close() throws(TraceError) -> FileDigest {
    try flush()
    return try file.close()
  }
}
