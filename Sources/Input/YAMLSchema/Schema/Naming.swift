/// Which names are allowed.
package enum Naming {
  /// Role names, which are reserved and cannot name a site.
  package static let roles = ["leader", "follower", "learner", "any", "secretary", "observer", "all"]

  /// Whether a text can name a site: letters, digits, `-` and `_`, at most 64, starting with a letter or digit.
  package static func isSite(_ text: String) -> Bool { isName(text, extra: "-_") }

  /// Whether a text can name an experiment: like a site name, but dots are also allowed.
  package static func isExperiment(_ text: String) -> Bool { isName(text, extra: "-_.") }

  private static func isName(_ text: String, extra: String) -> Bool {
    guard let first = text.first, isAlphanumeric(first), text.utf8.count <= 64 else { return false }
    return text.allSatisfy { isAlphanumeric($0) || extra.contains($0) }
  }

  private static func isAlphanumeric(_ character: Character) -> Bool {
    character.isASCII && (character.isLetter || character.isNumber)
  }
}
