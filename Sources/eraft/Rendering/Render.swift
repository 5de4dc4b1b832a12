import Foundation
import Raft

/// Formats values for display; nothing here prints.
enum Render {
  /// A number with a fixed number of decimals and a point, whatever the locale.
  static func number(_ value: Double, decimals: Int) -> String {
    String(format: "%.\(decimals)f", locale: Locale(identifier: "en_US_POSIX"), value)
  }

  /// `amount` divided by `unit`, which is positive, with a fixed number of decimals: rounded once, halves away from zero.
  ///
  /// Use this for metrics that are ratios of integers, and pass the integers: a value that was already rounded, as in
  /// the traces, may round differently.
  static func fraction(_ amount: Int128, of unit: Int128, decimals: Int) -> String {
    let scale = (0..<decimals).reduce(Int128(1)) { scale, _ in scale * 10 }
    let rounded = (2 * amount.magnitude * scale.magnitude + unit.magnitude) / (2 * unit.magnitude)
    let (whole, rest) = rounded.quotientAndRemainder(dividingBy: scale.magnitude)
    let digits = String(rest)
    let sign = amount < 0 && rounded > 0 ? "-" : ""
    return decimals == 0
      ? "\(sign)\(whole)" : "\(sign)\(whole).\(String(repeating: "0", count: decimals - digits.count))\(digits)"
  }

  /// A duration in seconds.
  static func seconds(_ span: TimeSpan, decimals: Int) -> String {
    fraction(Int128(span.nanoseconds), of: 1_000_000_000, decimals: decimals)
  }

  /// A duration in milliseconds; a dash for nil.
  static func milliseconds(_ span: TimeSpan?, decimals: Int = 1) -> String {
    span.map { fraction(Int128($0.nanoseconds), of: 1_000_000, decimals: decimals) } ?? "-"
  }

  /// A count per second; a dash if no time passed.
  static func rate(_ count: Int, in span: TimeSpan, decimals: Int = 1) -> String {
    guard span > .zero else { return "-" }
    return fraction(Int128(count) * 1_000_000_000, of: Int128(span.nanoseconds), decimals: decimals)
  }

  /// A count with its digits in groups of three: `1,234,567`.
  static func count(_ value: Int) -> String {
    var groups: [String] = []
    var rest = value.magnitude
    while rest >= 1_000 {
      let digits = String(rest % 1_000)
      groups.append(String(repeating: "0", count: 3 - digits.count) + digits)
      rest /= 1_000
    }
    return (value < 0 ? "-" : "") + ([String(rest)] + groups.reversed()).joined(separator: ",")
  }

  /// The text with every non-empty line indented.
  static func indented(_ text: String, by spaces: Int = 2) -> String {
    let margin = String(repeating: " ", count: spaces)
    return text.split(separator: "\n", omittingEmptySubsequences: false)
      .map { $0.isEmpty ? "" : margin + $0 }.joined(separator: "\n")
  }

  /// Joins words with a separator, and wraps them at `width` characters where possible.
  static func wrapped(_ words: [String], separator: String, width: Int) -> String {
    var lines: [String] = []
    for (number, word) in words.enumerated() {
      let word = number + 1 < words.count ? word + separator : word
      if let line = lines.last, line.count + 1 + word.count <= width {
        lines[lines.count - 1] = "\(line) \(word)"
      } else {
        lines.append(word)
      }
    }
    return lines.joined(separator: "\n")
  }

  /// The text without trailing line feeds and spaces.
  static func trimmed(_ text: String) -> String {
    String(text.reversed().drop { $0.isWhitespace }.reversed())
  }

  static func withoutTrailingSpaces(_ line: String) -> String {
    guard let last = line.lastIndex(where: { $0 != " " }) else { return "" }
    return String(line[...last])
  }

  /// Markdown without its backticks, for a terminal.
  static func withoutMarkup(_ text: String) -> String { text.filter { $0 != "`" } }

  /// The text with control characters other than line feeds escaped, so that names and keys from files cannot inject
  /// terminal escape sequences.
  static func printable(_ text: String) -> String {
    func isControl(_ scalar: Unicode.Scalar) -> Bool {
      scalar.properties.generalCategory == .control && scalar != "\n"
    }
    guard text.unicodeScalars.contains(where: isControl) else { return text }
    var result = ""
    for scalar in text.unicodeScalars {
      if isControl(scalar) {
        result += "\\u{\(String(scalar.value, radix: 16))}"
      } else {
        result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
