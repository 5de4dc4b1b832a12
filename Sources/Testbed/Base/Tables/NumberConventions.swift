/// What the marks in a table's numbers mean, learnt from all of them.
struct NumberConventions {
  private let separator: UInt8
  /// The first number that proves the decimal mark.
  private var proof: (text: String, line: Int, decimal: UInt8)?
  /// The mark between thousands, where a number proves it.
  private var thousands: UInt8?

  init(separator: UInt8) { self.separator = separator }

  /// Without any proof the decimal mark is a comma in files with semicolons, which exist because of it, else a point.
  private var decimal: UInt8 { proof?.decimal ?? UInt8(ascii: separator == UInt8(ascii: ";") ? "," : ".") }

  /// Learns from a field of the current record; throws where it contradicts an earlier one.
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
    if decimal == point, let number = DecimalNumber(plain: records.text[field.range]) { return (number, nil) }
    let (digits, unit) = WrittenNumber.splitUnit(records.bytes(of: field))
    guard unit.isEmpty || units[unit] != nil, let written = WrittenNumber(digits),
      let number = written.number(decimal: decimal)
    else { throw error(expected) }
    if written.isAmbiguous(decimal: decimal), thousands == nil {
      guard let small = written.number(decimal: decimal == point ? comma : point) else { throw error(expected) }
      throw error("\(number) or \(small), whichever is meant, without a mark between thousands")
    }
    return (number, units[unit])
  }

  /// Whether a number may say more than is known: it has a mark, and not just the known decimal one.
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
