/// Converts location names in input files to site names.
package enum SiteName {
  /// The name as specs write it: `US East (Ohio)` is `US-East-Ohio`, `São Paulo` is `Sao-Paulo`. A name of letters,
  /// digits, dots, hyphens and underscores is unchanged. Nil if it has non-Latin letters, or is not 1 to 64 characters
  /// long.
  package static func normalized(_ text: String) -> String? {
    func isPlain(_ letter: Character) -> Bool {
      letter.isASCII && (letter.isLetter || letter.isNumber || letter == "_")
    }
    var name = text
    if !text.allSatisfy({ isPlain($0) || $0 == "." || $0 == "-" }) {
      let letters = text.map(withoutAccent)
      guard !letters.contains(where: { $0.isLetter && !$0.isASCII }) else { return nil }
      name = letters.split { !isPlain($0) }.map { String($0) }.joined(separator: "-")
    }
    return (1...64).contains(name.utf8.count) ? name : nil
  }

  /// The base letter, from a Unicode name such as `LATIN SMALL LETTER A WITH TILDE`.
  private static func withoutAccent(_ letter: Character) -> Character {
    guard let words = letter.unicodeScalars.first?.properties.name?.split(separator: " "), words.count > 3,
      words[0] == "LATIN", words[3].count == 1
    else { return letter }
    return Character(words[1] == "SMALL" ? words[3].lowercased() : String(words[3]))
  }
}
