import RaftExperiment

/// A trace file: a header of comments, the column names, and the rows.
package struct TraceText {
  var head: [(name: String, text: String)] = []
  var columns: [String]
  package var rows: [[String]]

  /// The file's text. Its header ends with the checksum of the lines below it.
  package var text: String {
    let table = ([columns] + rows).map { $0.map(Self.field).joined(separator: ",") + "\n" }.joined()
    let lines = head + [("sha256 of the lines below", sha256Hex(Array(table.utf8)))]
    return lines.map { "# \($0.name): \(Self.line($0.text))\n" }.joined() + table
  }

  /// A field, quoted if necessary.
  private static func field(_ text: String) -> String {
    text.contains { ",;\"\n#".contains($0) } ? "\"\(text.replacing("\"", with: "\"\""))\"" : text
  }

  private static func line(_ text: String) -> String { text.split(whereSeparator: \.isNewline).joined(separator: " ") }
}
