/// A cursor for parsing a short string.
struct TextScanner {
  private var rest: ArraySlice<UInt8>

  init(_ text: some StringProtocol) { rest = Array(text.utf8)[...] }

  var isAtEnd: Bool { rest.isEmpty }

  /// Consumes `mark` if it is next.
  mutating func take(_ mark: Unicode.Scalar) -> Bool {
    guard rest.first == UInt8(ascii: mark) else { return false }
    rest.removeFirst()
    return true
  }

  /// Consumes blanks; false if there are none.
  @discardableResult
  mutating func skipBlanks() -> Bool {
    let count = rest.count
    while let length = rest.leadingBlank { rest.removeFirst(length) }
    return rest.count < count
  }

  /// Consumes digits; nil if there are none or more than `most`.
  mutating func takeNumber(atMost most: Int) -> (value: Int64, digits: Int)? {
    let digits = rest.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    guard (1...most).contains(digits.count) else { return nil }
    rest.removeFirst(digits.count)
    return (digits.reduce(0) { $0 * 10 + Int64($1 - UInt8(ascii: "0")) }, digits.count)
  }

  /// Consumes exactly two digits; nil if there are fewer or more.
  mutating func takeTwoDigits() -> Int64? {
    takeNumber(atMost: 2).flatMap { $0.digits == 2 ? $0.value : nil }
  }

  /// Consumes letters and returns them lowercased; empty if there are none.
  mutating func takeWord() -> String {
    let letters = rest.prefix { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0 | 0x20) }
    rest.removeFirst(letters.count)
    return String(decoding: letters.map { $0 | 0x20 }, as: UTF8.self)
  }
}
