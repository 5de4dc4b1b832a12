/// A warning from reading a table: ignored columns, or an assumption that had to be made.
package struct TableNote: Hashable, Sendable {
  private let found: String
  private let consequence: String

  /// Reports an assumption, with advice on how to make the file unambiguous.
  package init(found: String, readAs meaning: String, advice: String) {
    self.found = found
    consequence = ", read as \(meaning); \(advice)"
  }

  /// Reports columns that are not used; nil when there are none.
  package init?(ignored names: [String]) {
    guard !names.isEmpty else { return nil }
    found = "columns"
    consequence =
      " that are not used: " + names.prefix(5).map(UserFileError.excerpt).joined(separator: ", ")
      + (names.count > 5 ? ", …" : "")
  }

  /// The warning in one line.
  package func description(of file: String) -> String { "found \(found) in \(file)\(consequence)" }
}
