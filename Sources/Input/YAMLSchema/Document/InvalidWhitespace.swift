/// Accidental whitespace that YAML rejects: tabs in the indentation, and no-break spaces pasted from web pages.
enum InvalidWhitespace: Equatable {
  /// There are none.
  case none
  /// The text with each replaced by a space, which preserves lines and columns.
  case mended(String)
  /// The file mixes tab and space indentation, so the width of a tab is ambiguous.
  case mixed(tabLine: Int, spaceLine: Int)

  /// Looks for such whitespace in a text that failed to parse.
  init(in text: String) {
    var result = ""
    var (tabLine, spaceLine): (Int?, Int?)
    for (number, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
      let indentation = line.unicodeScalars.prefix { "\t \u{A0}".unicodeScalars.contains($0) }
      let rest = line.unicodeScalars.dropFirst(indentation.count)
      if let first = indentation.first, let next = rest.first, next != "#" {
        if indentation.contains("\t") { tabLine = tabLine ?? number + 1 }
        if first != "\t" { spaceLine = spaceLine ?? number + 1 }
      }
      result += String(repeating: " ", count: indentation.count)
      var last: Unicode.Scalar = " "
      for scalar in rest {
        // A no-break space after a YAML indicator was meant as a separator.
        last = scalar == "\u{A0}" && ":,- ".unicodeScalars.contains(last) ? " " : scalar
        result.unicodeScalars.append(last)
      }
      result += "\n"
    }
    result.removeLast()
    if let tabLine, let spaceLine {
      self = .mixed(tabLine: tabLine, spaceLine: spaceLine)
    } else {
      self = result == text ? .none : .mended(result)
    }
  }
}
