/// Restores an eraft table that a spreadsheet has saved to its original form: commas, minimal quoting, LF, and each
/// column's number of decimals.
///
/// Trailing zeros are restored. A rounded field is left unchanged, so that the strict reader rejects it.
package enum RewrittenTable {
  /// The table in eraft's own format; `decimals` gives a column's number of decimals, or nil for a text column.
  package static func restored(
    _ bytes: some Collection<UInt8>, decimals: (_ name: String) -> Int?
  ) throws(UserFileError) -> [UInt8] {
    let text = try UserText(bytes).utf8
    var records = TableRecords(text, separator: separator(in: text))
    var result: [UInt8] = []
    result.reserveCapacity(text.count)
    var columns: [Int?] = []
    while try records.next() {
      let isHeader = result.isEmpty
      // Spreadsheets add or drop trailing separators.
      let filled = (records.fields.lastIndex { !$0.range.isEmpty } ?? 0) + 1
      if isHeader { columns = records.fields.prefix(filled).map { decimals(records.string(of: $0)) } }
      let width = max(columns.count, filled)
      for place in 0..<width {
        let field = place < records.fields.count ? records.bytes(of: records.fields[place]) : []
        let places = isHeader || place >= columns.count ? nil : columns[place]
        append(places.flatMap { fixed(field, decimals: $0) } ?? field, to: &result)
        result.append(UInt8(ascii: place + 1 < width ? "," : "\n"))
      }
    }
    return result
  }

  /// Whether a table is in eraft's own format, judging by the complete lines of `start`.
  package static func isAsWritten(_ start: ArraySlice<UInt8>, decimals: (_ name: String) -> Int?) -> Bool {
    guard let end = start.lastIndex(of: 0x0A) else { return !start.contains(0x0D) }
    let isPlain = start.prefix { $0 != 0x0A }.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"),
        UInt8(ascii: ","):
        true
      default: false
      }
    }
    guard isPlain else { return false }
    var records = TableRecords(Array(start[..<end]), separator: UInt8(ascii: ","))
    guard (try? records.next()) == true else { return true }
    let columns = records.fields.map { decimals(records.string(of: $0)) }
    while (try? records.next()) == true {
      for (field, places) in zip(records.fields, columns) {
        guard let places, !field.range.isEmpty else { continue }
        let bytes = records.bytes(of: field)
        if let number = fixed(bytes, decimals: places), number != bytes { return false }
      }
    }
    return true
  }

  /// Detects the separator from the header, whose names contain only letters, digits and underscores.
  private static func separator(in text: [UInt8]) -> UInt8 {
    let header = text.drop { $0 <= 0x20 }.prefix { $0 != 0x0A }
    return header.first { [",", ";", "\t", "|"].map { UInt8(ascii: $0 as Unicode.Scalar) }.contains($0) }
      ?? UInt8(ascii: ",")
  }

  /// The number with exactly `decimals` decimals; nil if it is not a number or has lost digits.
  private static func fixed(_ field: [UInt8], decimals: Int) -> [UInt8]? {
    // eraft writes no thousands separators, so a single separator is the decimal one.
    let mark = field.contains(UInt8(ascii: ",")) ? UInt8(ascii: ",") : UInt8(ascii: ".")
    guard let written = WrittenNumber(field), !written.isRounded,
      let number = written.number(decimal: written.decimalMark ?? mark)
    else { return nil }
    var parts = number.description.split(separator: ".").map(String.init)
    let digits = parts.count > 1 ? parts[1] : ""
    guard digits.utf8.count <= decimals else { return nil }
    if decimals > 0 { parts = [parts[0], digits + String(repeating: "0", count: decimals - digits.utf8.count)] }
    return Array(parts.joined(separator: ".").utf8)
  }

  /// Appends a field, with quotes when it needs them.
  private static func append(_ field: [UInt8], to result: inout [UInt8]) {
    let quote = UInt8(ascii: "\"")
    guard field.contains(where: { $0 == quote || $0 == UInt8(ascii: ",") || $0 == 0x0A }) else {
      result += field
      return
    }
    result.append(quote)
    for byte in field {
      if byte == quote { result.append(quote) }
      result.append(byte)
    }
    result.append(quote)
  }
}
