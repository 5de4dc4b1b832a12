import RaftBase

/// Builds the report lines of driven processes: words and numbers separated by spaces.
struct ReportLine {
  /// Whole lines, ready to be written.
  private(set) var bytes: [UInt8] = []
  private var isAtStart = true

  mutating func word(_ word: StaticString) {
    space()
    word.withUTF8Buffer { bytes.append(contentsOf: $0) }
  }

  mutating func text(_ text: String) {
    space()
    bytes.append(contentsOf: text.utf8)
  }

  /// Appends free text, joined into one line. It may contain spaces, so it must be the line's last field.
  mutating func sentence(_ sentence: String) {
    text(sentence.split(whereSeparator: \.isNewline).joined(separator: "; "))
  }

  mutating func number<Number: BinaryInteger>(_ value: Number) {
    space()
    guard value != 0 else { return bytes.append(UInt8(ascii: "0")) }
    if value < 0 { bytes.append(UInt8(ascii: "-")) }
    var rest = UInt64(value.magnitude)
    let first = bytes.count
    while rest > 0 {
      bytes.append(UInt8(ascii: "0") + UInt8(rest % 10))
      rest /= 10
    }
    bytes[first...].reverse()
  }

  /// Two hexadecimal digits for each byte; a dash for none.
  mutating func hexadecimal(_ data: [UInt8]) {
    space()
    if data.isEmpty { bytes.append(UInt8(ascii: "-")) }
    Hexadecimal.append(data, to: &bytes)
  }

  /// Ends the line.
  mutating func end() {
    bytes.append(UInt8(ascii: "\n"))
    isAtStart = true
  }

  mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }

  private mutating func space() {
    if !isAtStart { bytes.append(UInt8(ascii: " ")) }
    isAtStart = false
  }

  /// Parses the output of ``hexadecimal(_:)``; nil if it is malformed.
  static func bytes(_ text: Substring) -> [UInt8]? { text == "-" ? [] : Hexadecimal.bytes(text) }
}
