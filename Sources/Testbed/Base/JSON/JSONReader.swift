/// A pull parser for JSON, which builds only the values that are requested.
///
/// Each read method consumes its value, or throws a ``UserFileError`` with the line and character position.
///
/// ```swift
/// var reader = JSONReader(strict: bytes)
/// try reader.object { reader, key throws(UserFileError) in
///   if key == "price" { price = try reader.number() } else { try reader.skip() }
/// }
/// try reader.end()
/// ```
package struct JSONReader {
  private let text: ArraySlice<UInt8>
  /// The maximum nesting depth of objects and arrays.
  private let deepest: Int
  /// The index of the next byte.
  package private(set) var offset: Int
  /// The line of that byte, counted from 1.
  package private(set) var line = 1
  private var lineStart: Int
  /// The current nesting depth.
  private var depth = 0
  /// The key whose value is read.
  private var key: String?

  /// Reads strict RFC 8259.
  package init(strict text: ArraySlice<UInt8>, deepest: Int = 64) {
    self.text = text
    self.deepest = deepest
    (offset, lineStart) = (text.startIndex, text.startIndex)
  }

  /// The next byte that is not blank, or nil at the end.
  package mutating func peek() -> UInt8? {
    while offset < text.endIndex {
      switch text[offset] {
      case 0x20, 0x09, 0x0D: offset += 1
      case 0x0A:
        offset += 1
        (line, lineStart) = (line + 1, offset)
      case let byte: return byte
      }
    }
    return nil
  }

  /// Reads each key of an object; `take` must read its value.
  package mutating func object(
    _ take: (inout JSONReader, String) throws(UserFileError) -> Void
  ) throws(UserFileError) {
    let outer = key
    try list("{", "}", "an object") { reader throws(UserFileError) in
      reader.key = nil
      let key = try reader.string(expected: "a key")
      reader.key = key
      try reader.expect(":", "':' after a key")
      try take(&reader, key)
    }
    key = outer
  }

  /// Reads an array; `take` must read each element.
  package mutating func array(_ take: (inout JSONReader) throws(UserFileError) -> Void) throws(UserFileError) {
    try list("[", "]", "an array", take)
  }

  /// Reads a string.
  package mutating func string(expected: String = "a string") throws(UserFileError) -> String {
    try expect("\"", expected)
    let start = offset - 1
    var (value, run): ([UInt8], Int) = ([], offset)
    while offset < text.endIndex {
      let byte = text[offset]
      offset += 1
      switch byte {
      case UInt8(ascii: "\""):
        let last = text[run..<offset - 1]
        // Fast path: almost all strings need no validation.
        if value.isEmpty, last.allSatisfy({ $0 < 0x80 }) { return String(decoding: last, as: UTF8.self) }
        if let string = String(validating: value + last, as: UTF8.self) { return string }
        throw error(at: start, found: "a string with invalid bytes", expected: "UTF-8")
      case UInt8(ascii: "\\"):
        value += text[run..<offset - 1]
        value += try escaped().utf8
        run = offset
      case 0x0A: throw error(at: start, found: "a string that its line does not end", expected: "a closing quote")
      case ..<0x20: throw error(at: offset - 1, found: "a control character", expected: "an escape")
      default: break
      }
    }
    throw error(at: start, found: "an unterminated string", expected: "a closing quote")
  }

  /// Reads `true` or `false`.
  package mutating func bool() throws(UserFileError) -> Bool {
    let first = peek()
    guard first == UInt8(ascii: "t") || first == UInt8(ascii: "f") else { throw error(expected: "true or false") }
    try expect(first == UInt8(ascii: "t") ? "true" : "false")
    return first == UInt8(ascii: "t")
  }

  /// Consumes `null` if it is next.
  package mutating func skipNull() throws(UserFileError) -> Bool {
    guard peek() == UInt8(ascii: "n") else { return false }
    try expect("null")
    return true
  }

  /// Reads a value of any kind.
  package mutating func value() throws(UserFileError) -> JSONValue {
    switch peek().map(Unicode.Scalar.init) {
    case "{":
      var members: [JSONValue.Member] = []
      try object { reader, key throws(UserFileError) in
        members.append(JSONValue.Member(key: key, value: try reader.value()))
      }
      return .object(members)
    case "[":
      var elements: [JSONValue] = []
      try array { reader throws(UserFileError) in elements.append(try reader.value()) }
      return .array(elements)
    case "\"": return .string(try string())
    case "t", "f": return .bool(try bool())
    case "n":
      try expect("null")
      return .null
    default: return .number(try number(expected: "a value"))
    }
  }

  /// Skips a value of any kind and size without storing it.
  package mutating func skip() throws(UserFileError) {
    switch peek() {
    case UInt8(ascii: "{"): try object { reader, _ throws(UserFileError) in try reader.skip() }
    case UInt8(ascii: "["): try array { reader throws(UserFileError) in try reader.skip() }
    default: _ = try value()
    }
  }

  /// Throws unless the input is exhausted.
  package mutating func end(expected: String = "the end") throws(UserFileError) {
    if peek() != nil { throw error(expected: expected) }
  }

  /// An error at the current position. It quotes the text there, or `found` for a value that was already read.
  package func error(found: String? = nil, expected: String) -> UserFileError {
    error(at: offset, found: found, expected: expected)
  }

  private func error(at offset: Int, found: String?, expected: String) -> UserFileError {
    let character = String(decoding: text[lineStart..<offset], as: UTF8.self).unicodeScalars.count + 1
    return UserFileError(
      .character(character, line: line, key: key), found: found ?? sight(at: offset), expected: expected)
  }

  /// The text at an offset, for an error message.
  private func sight(at offset: Int) -> String {
    guard offset < text.endIndex else { return "the end" }
    let rest = text[offset...].prefix(24).prefix { $0 >= 0x20 }
    guard !rest.isEmpty else { return "a control character" }
    return "\"" + String(decoding: rest, as: UTF8.self).filter { $0 != "\u{FFFD}" } + "\""
  }

  private mutating func list(
    _ open: Unicode.Scalar, _ close: Unicode.Scalar, _ kind: String,
    _ take: (inout JSONReader) throws(UserFileError) -> Void
  ) throws(UserFileError) {
    guard depth < deepest || peek() != UInt8(ascii: open) else { throw error(expected: "at most \(deepest) levels") }
    try expect(open, kind)
    depth += 1
    var isFirst = true
    while peek() != UInt8(ascii: close) || !isFirst {
      try take(&self)
      isFirst = false
      guard peek() != UInt8(ascii: close) else { break }
      guard peek() == UInt8(ascii: ",") else { throw error(expected: "'\(close)'") }
      offset += 1
    }
    offset += 1
    depth -= 1
  }

  private mutating func expect(_ mark: Unicode.Scalar, _ what: String) throws(UserFileError) {
    guard peek() == UInt8(ascii: mark) else { throw error(expected: what) }
    offset += 1
  }

  private mutating func expect(_ word: String) throws(UserFileError) {
    guard text[offset...].starts(with: word.utf8) else { throw error(expected: word) }
    offset += word.utf8.count
  }
}

// Escape sequences.
extension JSONReader {
  private mutating func escaped() throws(UserFileError) -> String {
    let start = offset - 1
    guard offset < text.endIndex else { throw error(expected: "an escape") }
    let mark = Unicode.Scalar(text[offset])
    offset += 1
    switch mark {
    case "\"", "\\", "/": return String(mark)
    case "b": return "\u{8}"
    case "f": return "\u{c}"
    case "n": return "\n"
    case "r": return "\r"
    case "t": return "\t"
    case "u":
      var units = [try codeUnit()]
      if UTF16.isLeadSurrogate(units[0]), text[offset...].starts(with: "\\u".utf8) {
        offset += 2
        units.append(try codeUnit())
      }
      if let text = String(validating: units, as: UTF16.self) { return text }
    default: break
    }
    throw error(at: start, found: nil, expected: "a JSON escape sequence")
  }

  private mutating func codeUnit() throws(UserFileError) -> UInt16 {
    let digits = text[offset...].prefix(4)
    let isHexadecimal = digits.allSatisfy { Character(Unicode.Scalar($0)).isHexDigit }
    guard digits.count == 4, isHexadecimal, let unit = UInt16(String(decoding: digits, as: UTF8.self), radix: 16) else {
      throw error(expected: "four hexadecimal digits")
    }
    offset += 4
    return unit
  }
}

// Numbers.
extension JSONReader {
  /// Reads a number.
  package mutating func number(expected: String = "a number") throws(UserFileError) -> DecimalNumber {
    _ = peek()
    let spelled = text[offset...].prefix { "+-.eE0123456789".utf8.contains($0) }
    // JSON has no thousands separators, so a point is always the decimal mark.
    guard Self.isNumber(spelled),
      let number = DecimalNumber(plain: spelled) ?? WrittenNumber(Array(spelled))?.number(decimal: UInt8(ascii: "."))
    else { throw error(expected: expected) }
    offset = spelled.endIndex
    return number
  }

  /// Whether the text is a valid RFC 8259 number.
  private static func isNumber(_ text: ArraySlice<UInt8>) -> Bool {
    var rest = text.first == UInt8(ascii: "-") ? text.dropFirst() : text
    func skipDigits() -> Int {
      let count = rest.prefix { $0 &- UInt8(ascii: "0") < 10 }.count
      rest = rest.dropFirst(count)
      return count
    }
    let startsWithZero = rest.first == UInt8(ascii: "0")
    let whole = skipDigits()
    guard whole > 0, !startsWithZero || whole == 1 else { return false }
    if rest.first == UInt8(ascii: ".") {
      rest = rest.dropFirst()
      guard skipDigits() > 0 else { return false }
    }
    guard rest.first.map({ $0 | 0x20 }) == UInt8(ascii: "e") else { return rest.isEmpty }
    rest = rest.dropFirst()
    if rest.first == UInt8(ascii: "-") || rest.first == UInt8(ascii: "+") { rest = rest.dropFirst() }
    return skipDigits() > 0 && rest.isEmpty
  }

  /// Reads an unsigned 64-bit integer.
  package mutating func unsigned() throws(UserFileError) -> UInt64 {
    _ = peek()
    let start = offset
    var value: UInt64 = 0
    while offset < text.endIndex, text[offset] &- UInt8(ascii: "0") < 10 {
      let (product, overflow) = value.multipliedReportingOverflow(by: 10)
      let (sum, carry) = product.addingReportingOverflow(UInt64(text[offset] - UInt8(ascii: "0")))
      guard !overflow, !carry else { throw error(at: start, found: nil, expected: "a 64-bit integer") }
      (value, offset) = (sum, offset + 1)
    }
    guard offset > start else { throw error(expected: "a whole number") }
    return value
  }

  /// Reads a signed 64-bit integer.
  package mutating func integer() throws(UserFileError) -> Int64 {
    let isNegative = peek() == UInt8(ascii: "-")
    let start = offset
    if isNegative { offset += 1 }
    let magnitude = try unsigned()
    if isNegative, magnitude == Int64.min.magnitude { return .min }
    guard let value = Int64(exactly: magnitude) else {
      throw error(at: start, found: nil, expected: "a signed 64-bit integer")
    }
    return isNegative ? -value : value
  }

  /// Reads a count or a length: a non-negative `Int`.
  package mutating func count() throws(UserFileError) -> Int {
    _ = peek()
    let start = offset
    guard let count = Int(exactly: try unsigned()) else {
      throw error(at: start, found: nil, expected: "a whole number below 2^63")
    }
    return count
  }

  /// Reads a raw token of letters, digits and signs: a number, `true`, `null`, or invalid JSON.
  package mutating func spelling() -> String {
    _ = peek()
    let spelled = text[offset...].prefix { byte in
      "+-.".utf8.contains(byte) || byte &- UInt8(ascii: "0") < 10 || (byte | 0x20) &- UInt8(ascii: "a") < 26
    }
    offset = spelled.endIndex
    return String(decoding: spelled, as: UTF8.self)
  }
}
