import Raft
import RaftBase

/// The text format of numbers, durations and names in control commands and reports.
///
/// Everything is read exactly as it was written: no rounding, no locale.
enum CommandWords {
  /// A whole number from decimal digits alone.
  static func number<Number: FixedWidthInteger>(_ text: Substring, as type: Number.Type) -> Number? {
    guard !text.isEmpty, text.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else { return nil }
    return Number(text)
  }

  /// A decimal number, such as `0.01` or `1e-05`.
  static func decimal(_ text: Substring) -> Double? {
    let allowed = Set("0123456789.e+-".utf8)
    guard text.utf8.allSatisfy(allowed.contains), let value = Double(text), value.isFinite else { return nil }
    return value
  }

  private static let units: [(suffix: String, nanoseconds: Int64)] = [
    ("ns", 1), ("us", 1_000), ("ms", 1_000_000), ("s", 1_000_000_000),
  ]

  /// Parses a duration: an integer and one of the units `ns`, `us`, `ms` and `s`.
  static func span(_ text: Substring) -> TimeSpan? {
    for (suffix, nanoseconds) in units where text.hasSuffix(suffix) {
      guard let count = number(text.dropLast(suffix.count), as: Int64.self) else { continue }
      let (product, overflow) = count.multipliedReportingOverflow(by: nanoseconds)
      return overflow ? nil : TimeSpan(nanoseconds: product)
    }
    return nil
  }

  /// Formats a duration in the largest unit that divides it evenly.
  static func word(for span: TimeSpan) -> String {
    let unit = units.last { span.nanoseconds % $0.nanoseconds == 0 } ?? units[0]
    return "\(span.nanoseconds / unit.nanoseconds)\(unit.suffix)"
  }

  /// Percent-encodes everything but visible ASCII, so that a name is one word. An empty name is `%` alone.
  static func word(forName name: String) -> String {
    if name.isEmpty { return "%" }
    var word = ""
    for byte in name.utf8 {
      if (0x21...0x7E).contains(byte), byte != UInt8(ascii: "%") {
        word.unicodeScalars.append(Unicode.Scalar(byte))
      } else {
        word += (byte < 0x10 ? "%0" : "%") + String(byte, radix: 16)
      }
    }
    return word
  }

  /// Decodes a percent-encoded name; nil if it is malformed.
  static func name(_ word: Substring) -> String? {
    if word == "%" { return "" }
    var bytes: [UInt8] = []
    var rest = word.utf8
    while let byte = rest.popFirst() {
      if byte != UInt8(ascii: "%") {
        bytes.append(byte)
        continue
      }
      guard let value = Hexadecimal.bytes(Substring(rest.prefix(2)))?.first else { return nil }
      bytes.append(value)
      rest = rest.dropFirst(2)
    }
    return String(validating: bytes, as: UTF8.self)
  }
}
