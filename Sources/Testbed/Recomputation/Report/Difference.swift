import RaftBase
import RaftTraces

/// A field that says something else than what follows from the raw files.
package struct Difference: Error, Hashable, Sendable, CustomStringConvertible {
  /// The file with the field.
  package var file: String
  /// Its line, from 1.
  package var line: Int
  /// Its column.
  package var column: String
  /// What it says.
  package var found: String
  /// What it should say.
  package var expected: String
  /// Which raw file or which rule that follows from.
  package var source: String

  /// One line for people.
  package var description: String {
    "\(file):\(line): \(column): found \(found), expected \(expected) by \(source)"
  }
}

/// A value in a derived file, compared with the expected one. Numbers are in units of their last decimal.
extension FieldReader {
  /// The number of a column in the current row, which must have one.
  func number(_ name: String) throws -> Int64 { try count(column(name)) }

  /// The number of a column in the current row; nil when the field is empty.
  func optional(_ name: String) throws -> Int64? { try number(column(name)) }

  /// The text of a column in the current row.
  func text(_ name: String) throws -> String { text(try column(name)) }

  /// What is wrong with a column of the current row.
  func difference(_ name: String, expected: String, by source: String) throws -> Difference {
    let text = try text(name)
    return Difference(
      file: file, line: line, column: name, found: text.isEmpty ? "nothing" : text, expected: expected, source: source)
  }

  /// A column has to say a number, or nothing.
  func expect(_ name: String, _ expected: Int64?, by source: String) throws {
    guard try optional(name) != expected else { return }
    let decimals = try column(name).decimals
    throw try difference(
      name, expected: expected.map { FixedDecimals.text($0, decimals: decimals) } ?? "nothing", by: source)
  }

  /// A column has to say a text.
  func expect(_ name: String, text expected: String, by source: String) throws {
    guard try text(name) != expected else { return }
    throw try difference(name, expected: expected.isEmpty ? "nothing" : expected, by: source)
  }

  /// Something that must hold for a column of the current row; `expected` says what, in words.
  func require(_ holds: Bool, _ name: String, _ expected: @autoclosure () -> String, by source: String) throws {
    if !holds { throw try difference(name, expected: expected(), by: source) }
  }

  /// Goes to the next row, which has to be there.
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
