/// An error in a user-supplied file, and its location.
package struct UserFileError: Error, Hashable, Sendable, CustomStringConvertible {
  /// A location in a file.
  package enum Place: Hashable, Sendable, CustomStringConvertible {
    /// The file as a whole.
    case file
    /// A line, counted from 1, and a column's name.
    case line(Int, column: String?)
    /// A character of a line, both counted from 1, and the key that it belongs to: JSON may be one long line.
    case character(Int, line: Int, key: String?)

    package var description: String {
      switch self {
      case .file: "the file"
      case .line(let line, let column): "line \(line)" + (column.map { ", column \($0)" } ?? "")
      case .character(let character, let line, let key):
        "line \(line), character \(character)" + (key.map { ", \($0)" } ?? "")
      }
    }
  }

  package let place: Place
  /// What was found, truncated to a readable length.
  package let found: String
  /// What was expected, or the remedy.
  package let expected: String

  /// Truncates `found` to a readable length, and replaces its line breaks with spaces.
  package init(_ place: Place = .file, found: String, expected: String) {
    self.place = place
    self.found = Self.excerpt(found)
    self.expected = expected
  }

  /// The error in one line, such as `line 3, column rtt_ms: found 'fast', expected …`.
  package var description: String { "\(place): found \(found), expected \(expected)" }

  package static func excerpt(_ text: String) -> String {
    let line = text.unicodeScalars.prefix(96).map { $0.value < 0x20 || $0.value == 0x7F ? " " : Character($0) }
    return String(line) + (text.unicodeScalars.count > 96 ? "…" : "")
  }
}
