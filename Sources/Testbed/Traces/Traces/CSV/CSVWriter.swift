/// Streams rows to one trace file, in blocks of whole rows.
package final class CSVWriter<Row: TraceRow> {
  private var encoder: RowEncoder
  private let file: OutputFile

  /// Creates the file, which must not exist, with its header; `clock` is that of the run.
  package init(path: String, clock: RunClock = RunClock()) throws(TraceError) {
    encoder = RowEncoder(capacity: OutputFile.blockSize + 4096, clock: clock)
    file = try OutputFile(path: path)
    encoder.output.append(text: Row.schema.header)
    encoder.output.append(UInt8(ascii: "\n"))
  }

  /// Appends a row; writes to the file when a block is full.
  ///
  /// After an error, every later write throws the same error. The file keeps its contents and may end within a row,
  /// which readers report.
  package func write(_ row: consuming Row) throws(TraceError) {
    row.encode(into: &encoder)
    encoder.endRow()
    file.rows += 1
    if encoder.output.count >= OutputFile.blockSize { try flush() }
  }

  /// Appends rows.
  package func write(contentsOf rows: [Row]) throws(TraceError) {
    // By index: a loop over the array would copy each row twice.
    try rows.withUnsafeBufferPointer { (rows) throws(TraceError) in
      for index in rows.indices { try write(rows[index]) }
    }
  }

  /// Writes all buffered rows to the file.
  package func flush() throws(TraceError) { try file.write(&encoder.output) }

  /// Flushes and closes the file, and returns its digest.
  package func close() throws(TraceError) -> FileDigest {
    try flush()
    return try file.close()
  }
}
