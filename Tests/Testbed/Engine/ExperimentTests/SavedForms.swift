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
}
