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

  /// Text on one line, however many it had: the last word of a line, as it may hold spaces.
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

  /// Forgets what was written.
  mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }

  private mutating func space() {
    if !isAtStart { bytes.append(UInt8(ascii: " ")) }
    isAtStart = false
  }

  /// Reads what ``hexadecimal(_:)`` wrote; nil for anything else.
  static func bytes(_ text: Substring) -> [UInt8]? { text == "-" ? [] : Hexadecimal.bytes(text) }
}
