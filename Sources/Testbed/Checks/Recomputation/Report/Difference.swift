import RaftBase
import RaftTraces

/// A field that differs from the value recomputed from the raw files.
package struct Difference: Error, Hashable, Sendable, CustomStringConvertible {
  /// The file with the field.
  package var file: String
  /// Its line, from 1.
  package var line: Int
  package var column: String
  /// The value in the file.
  package var found: String
  /// The recomputed value.
  package var expected: String
  /// The raw file or rule that the expected value comes from.
  package var source: String

  /// A one-line description.
  package var description: String {
    "\(file):\(line): \(column): found \(found), expected \(expected) by \(source)"
  }
}

/// Compares values in a derived file with the expected ones. Numbers are in units of their last decimal.
extension FieldReader {
  /// The number in a column of the current row; the field must not be empty.
  func number(_ name: String) throws -> Int64 { try count(column(name)) }

  /// The number in a column of the current row; nil when the field is empty.
  func optional(_ name: String) throws -> Int64? { try number(column(name)) }

  /// The text of a column in the current row.
  func text(_ name: String) throws -> String { text(try column(name)) }

  /// Creates a difference for a column of the current row.
  func difference(_ name: String, expected: String, by source: String) throws -> Difference {
    let text = try text(name)
    return Difference(
      file: file, line: line, column: name, found: text.isEmpty ? "nothing" : text, expected: expected, source: source)
  }

  /// Requires a column to equal `expected`, or to be empty if that is nil.
  func expect(_ name: String, _ expected: Int64?, by source: String) throws {
    guard try optional(name) != expected else { return }
    let decimals = try column(name).decimals
    throw try difference(
      name, expected: expected.map { FixedDecimals.text($0, decimals: decimals) } ?? "nothing", by: source)
  }

  /// Requires a column to equal the text `expected`.
  func expect(_ name: String, text expected: String, by source: String) throws {
    guard try text(name) != expected else { return }
    throw try difference(name, expected: expected.isEmpty ? "nothing" : expected, by: source)
  }

  /// Requires a condition to hold for a column of the current row; `expected` describes it.
  func require(_ holds: Bool, _ name: String, _ expected: @autoclosure () -> String, by source: String) throws {
    if !holds { throw try difference(name, expected: expected(), by: source) }
  }

  /// Advances to the next row, which must exist.
  func expectRow(_ what: @autoclosure () -> String, by source: String) throws {
    if try next() { return }
    throw Difference(
      file: file, line: line, column: names[0], found: "the end of the file", expected: what(), source: source)
  }

  /// There must be no further row.
  func expectEnd(by source: String) throws {
    if try next() { throw try difference(names[0], expected: "the end of the file", by: source) }
  }
}
