import RaftBase

extension InputBytes {
  /// The size limit for a table re-saved by a spreadsheet, which is loaded into memory whole: 256 MiB.
  private static let largestTable = 256 << 20

  /// Opens a trace. If a spreadsheet re-saved it (with semicolons, decimal commas, a byte order mark, CRLF, quotes,
  /// blank rows or fewer decimals), its original format is restored.
  static func table(path: String, schema: TraceSchema?, limit: Int) throws(TraceError) -> InputBytes {
    var input = try InputBytes(path: path, limit: limit)
    guard let schema, try input.fill() else { return input }
    let decimals = Dictionary(uniqueKeysWithValues: schema.columns.map { ($0.name, $0.type.decimals) })
    let start = input.bytes[input.range].prefix(16 << 10)
    let isAsWritten = RewrittenTable.isAsWritten(start, decimals: { decimals[$0] ?? nil })
    if isAsWritten, try !mayHaveBlankRows(path: path) { return input }
    var whole = try InputBytes(path: path, limit: largestTable)
    while try whole.fill() {}
    // A file that cannot be restored goes to the strict reader, which rejects it and reports the location.
    guard whole.isAtEnd else { return input }
    let saved = whole.bytes[whole.range]
    guard
      let bytes = isAsWritten
        ? withoutBlankRows(saved) : try? RewrittenTable.restored(saved, decimals: { decimals[$0] ?? nil })
    else { return input }
    return InputBytes(bytes, madeOf: path, name: input.name, limit: limit)
  }

  /// Whether a byte can be part of a blank row.
  private static func isBlank(_ byte: UInt8) -> Bool { byte <= 0x20 || byte == UInt8(ascii: ",") }

  /// Whether any line starts like a blank row.
  private static func mayHaveBlankRows(path: String) throws(TraceError) -> Bool {
    var input = try InputBytes(path: path, limit: 1 << 18)
    while try input.fill() {
      var start = input.range.lowerBound
      while let end = input.firstIndex(of: 0x0A, from: start), end + 1 < input.range.upperBound {
        if isBlank(input.bytes[end + 1]) { return true }
        start = end + 1
      }
      // The last byte may end a line.
      input.consume(input.range.count - 1)
    }
    return false
  }

  /// Removes blank rows outside quotes, and changes nothing else.
  private static func withoutBlankRows(_ text: ArraySlice<UInt8>) -> [UInt8] {
    var kept: [UInt8] = []
    kept.reserveCapacity(text.count)
    var (rowStart, isQuoted) = (0, false)
    for byte in text {
      kept.append(byte)
      if byte == UInt8(ascii: "\"") { isQuoted.toggle() }
      guard byte == 0x0A, !isQuoted else { continue }
      if kept[rowStart...].allSatisfy(isBlank) { kept.removeLast(kept.count - rowStart) }
      rowStart = kept.count
    }
    return kept
  }
}
