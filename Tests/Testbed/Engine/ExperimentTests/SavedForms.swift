import Foundation

/// Produces named variants of a file, as people and spreadsheets might save it.
enum SavedForms {
  typealias Form = (name: String, bytes: [UInt8])

  /// A text in every encoding and with every line ending.
  static func text(_ text: String) -> [Form] {
    func utf16(_ isBigEndian: Bool) -> [UInt8] {
      text.utf16.flatMap { unit -> [UInt8] in
        let (high, low) = (UInt8(unit >> 8), UInt8(truncatingIfNeeded: unit))
        return isBigEndian ? [high, low] : [low, high]
      }
    }
    return [
      ("UTF-8", Array(text.utf8)), ("UTF-8 with a mark", [0xEF, 0xBB, 0xBF] + text.utf8),
      ("UTF-16 LE", [0xFF, 0xFE] + utf16(false)), ("UTF-16 BE", [0xFE, 0xFF] + utf16(true)),
      ("UTF-16 LE without a mark", utf16(false)), ("UTF-16 BE without a mark", utf16(true)),
      ("CRLF", Array(text.replacing("\n", with: "\r\n").utf8)), ("CR", Array(text.replacing("\n", with: "\r").utf8)),
      ("no last line end", Array(text.dropLast().utf8)), ("blank lines at the end", Array((text + "\n \n").utf8)),
      ("a code fence", Array("```\n\(text)```\n".utf8)),
    ]
  }

  /// A table in every form; its first row is the header, and fields are plain.
  static func table(_ rows: [[String]]) -> [Form] {
    func lines(_ rows: [[String]], _ separator: String = ",") -> String {
      rows.map { $0.joined(separator: separator) + "\n" }.joined()
    }
    func header(_ change: (String) -> String) -> [[String]] { [rows[0].map(change)] + rows.dropFirst() }
    func numbers(_ change: (String) -> String) -> [[String]] {
      rows.map { $0.map { Double($0) == nil ? $0 : change($0) } }
    }
    func scientific(_ number: String) -> String {
      let decimals = number.split(separator: ".").dropFirst().first?.count ?? 0
      return number.replacing(".", with: "") + "E-0\(decimals)"
    }
    let plain = lines(rows)
    let german = numbers { $0.replacing(".", with: ",") }
    let blank = String(repeating: ",", count: rows[0].count - 1) + "\n"
    let tables: [(String, String)] = [
      ("semicolons", lines(rows, ";")), ("semicolons and decimal commas", lines(german, ";")),
      ("tabs", lines(rows, "\t")), ("tabs and decimal commas", lines(german, "\t")), ("bars", lines(rows, "|")),
      ("quotes", lines(rows.map { $0.map { "\"\($0)\"" } })),
      ("quoted decimal commas", lines(german.map { $0.map { "\"\($0)\"" } })),
      ("blanks around fields", lines(rows.map { $0.map { " \($0) " } })),
      ("exponents", lines(numbers(scientific))),
      ("a header in capitals", lines(header { $0.uppercased() })),
      ("a header in words", lines(header { $0.replacing("_", with: " ").capitalized })),
      ("blanks in the header", lines(header { "\($0) " })), ("columns in reverse", lines(rows.map { $0.reversed() })),
      ("one more column", lines(rows.enumerated().map { ["\($0.offset)"] + $0.element })),
      ("separators at the end", lines(rows.map { $0 + ["", ""] })), ("rows of separators", plain + blank + blank),
      ("an empty row", lines(Array(rows.prefix(2))) + "\n" + blank + lines(Array(rows.dropFirst(2)))),
      ("a title", "Figures of May, 2025\n\n\(plain)"), ("a quoted title", "\"Figures\nof May\"\(blank)\(plain)"),
      ("comments", "# made by hand, in a hurry\n\(plain)# the end\n"), ("a line for spreadsheets", "sep=,\n\(plain)"),
      ("another line for spreadsheets", "sep=;\n\(lines(german, ";"))"),
    ]
    let windows = "\u{FEFF}" + lines(german, ";").replacing("\n", with: "\r\n")
    return text(plain) + tables.map { ($0.0, Array($0.1.utf8)) } + [("a spreadsheet of Windows", Array(windows.utf8))]
      + text(lines(german, "\t")).map { ("tabs, \($0.name)", $0.bytes) }
  }
}
