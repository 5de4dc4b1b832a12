/// A table's decimal and thousands separators, inferred from all of its numbers.
struct NumberConventions {
  private let separator: UInt8
  /// The first number with an unambiguous decimal separator.
  private var proof: (text: String, line: Int, decimal: UInt8)?
  /// The thousands separator, if some number shows it unambiguously.
  private var thousands: UInt8?

  init(separator: UInt8) { self.separator = separator }

  /// Without evidence, a comma between semicolons and a point elsewhere; see also `isUndecided`.
  private var decimal: UInt8 { proof?.decimal ?? UInt8(ascii: separator == UInt8(ascii: ";") ? "," : ".") }

  /// Whether `1.234` and `1,234` are both ambiguous. Semicolons and tabs are written in every locale.
  private var isUndecided: Bool { proof == nil && (separator == UInt8(ascii: ";") || separator == UInt8(ascii: "\t")) }

  /// Infers separators from a field of the current record; throws if it contradicts an earlier field.
  mutating func learn(_ field: TableRecords.Field, of records: TableRecords, column: String) throws(UserFileError) {
    guard mayProve(records.text[field.range]),
      let written = WrittenNumber(WrittenNumber.splitUnit(records.bytes(of: field)).number)
    else { return }
    let evidence = written.evidence
    if let mark = evidence.thousands { thousands = mark }
    guard let mark = evidence.decimal else { return }
    if let proof, proof.decimal != mark {
      throw UserFileError(
        .line(records.line, column: column), found: "'\(records.string(of: field))'",
        expected: "the decimal mark of '\(proof.text)' on line \(proof.line)")
    }
    if proof == nil { proof = (records.string(of: field), records.line, mark) }
  }

  /// The number in a field of the current record, and which of `units` is written with it, if any.
  func quantity<Unit>(
    _ field: TableRecords.Field, of records: TableRecords, column: String, units: [String: Unit], expected: String
  ) throws(UserFileError) -> (number: DecimalNumber, unit: Unit?) {
    func error(_ expected: String) -> UserFileError {
      UserFileError(.line(records.line, column: column), found: "'\(records.string(of: field))'", expected: expected)
    }
    let (point, comma) = (UInt8(ascii: "."), UInt8(ascii: ","))
    if decimal == point, !isUndecided, let number = DecimalNumber(plain: records.text[field.range]) {
      return (number, nil)
    }
    let (digits, unit) = WrittenNumber.splitUnit(records.bytes(of: field))
    guard unit.isEmpty || units[unit] != nil, let written = WrittenNumber(digits),
      let number = written.number(decimal: decimal)
    else { throw error(expected) }
    let other = decimal == point ? comma : point
    if isUndecided, written.evidence.decimal == nil, written.isAmbiguous(decimal: other),
      let large = written.number(decimal: other)
    {
      let text = String(decoding: digits, as: UTF8.self)
      throw error("\(large) or \(text)0, whichever is meant, since no number shows the decimal mark")
    }
    if written.isAmbiguous(decimal: decimal), thousands == nil {
      guard let small = written.number(decimal: other) else { throw error(expected) }
      throw error("\(number) or \(small), whichever is meant, without a mark between thousands")
    }
    return (number, units[unit])
  }

  /// Whether a number could add evidence: it has a separator other than a single known decimal one.
  private func mayProve(_ number: ArraySlice<UInt8>) -> Bool {
    var count = 0
    var hasOther = false
    for byte in number where byte == UInt8(ascii: ".") || byte == UInt8(ascii: ",") {
      count += 1
      if byte != proof?.decimal { hasOther = true }
    }
    return hasOther || count > 1
  }
}
