/// Prefixes a text cell with an apostrophe, so that spreadsheets do not evaluate it as a formula.
///
/// A text that already looks escaped gets another apostrophe, so that readers can always drop exactly one.
package enum FormulaEscape {
  /// Whether a text needs the apostrophe. A negative number does not.
  @inline(__always)
  package static func isNeeded(_ text: some Collection<UInt8>) -> Bool {
    guard let first = text.first, first <= UInt8(ascii: "@") else { return false }
    return startsFormula(text) && !isNegativeNumber(text)
  }

  /// Whether a cell begins with an apostrophe that is not part of its text.
  static func isEscaped(_ cell: some Collection<UInt8>) -> Bool {
    cell.first == UInt8(ascii: "'") && startsFormula(cell)
  }

  private static func startsFormula(_ text: some Collection<UInt8>) -> Bool {
    text.first { $0 != UInt8(ascii: "'") }.map { "=+-@\t\r".utf8.contains($0) } ?? false
  }

  private static func isNegativeNumber(_ text: some Collection<UInt8>) -> Bool {
    guard text.first == UInt8(ascii: "-") else { return false }
    let parts = text.dropFirst().split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
    return parts.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0 &- UInt8(ascii: "0") < 10 } }
  }
}
