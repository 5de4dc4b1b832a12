/// The text of a user-supplied file, normalised to UTF-8 with LF line endings.
///
/// Reads UTF-8 and UTF-16, with or without a byte order mark, and any line endings. Line numbers are preserved. A code
/// fence around the text, as copied from a page, counts as two blank lines.
package struct UserText: Hashable, Sendable {
  /// The text as UTF-8.
  package private(set) var utf8: [UInt8]

  /// Reads a file's bytes.
  package init(_ bytes: some Collection<UInt8>) throws(UserFileError) {
    let bytes = Array(bytes)
    guard let text = Self.decoded(bytes) else {
      let line = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        .firstIndex { String(validating: $0, as: UTF8.self) == nil }
      throw UserFileError(
        .line((line ?? 0) + 1, column: nil), found: "bytes that are not UTF-8, as of Windows-1252 or another code page",
        expected: "UTF-8: save the file in that encoding")
    }
    utf8 = Array(text.utf8.dropFirst(text.unicodeScalars.first == "\u{FEFF}" ? 3 : 0))
    unifyLineEnds()
    dropFence()
  }

  /// The text as a string.
  package var string: String { String(decoding: utf8, as: UTF8.self) }

  /// By YAML's rule: UTF-16 starts with a byte order mark or with an ASCII character.
  private static func decoded(_ bytes: [UInt8]) -> String? {
    guard bytes.count >= 2, bytes.count.isMultiple(of: 2) else { return String(validating: bytes, as: UTF8.self) }
    let isBigEndian = bytes[0] == 0 || bytes.starts(with: [0xFE, 0xFF])
    guard isBigEndian || bytes[1] == 0 || bytes.starts(with: [0xFF, 0xFE]) else {
      return String(validating: bytes, as: UTF8.self)
    }
    let units = bytes.withUnsafeBytes { Array($0.bindMemory(to: UInt16.self)) }
    return String(
      validating: units.map(isBigEndian ? UInt16.init(bigEndian:) : UInt16.init(littleEndian:)), as: UTF16.self)
  }

  /// Converts CRLF and CR to LF.
  private mutating func unifyLineEnds() {
    guard utf8.contains(0x0D) else { return }
    var (from, to) = (0, 0)
    while from < utf8.count {
      let isReturn = utf8[from] == 0x0D
      utf8[to] = isReturn ? 0x0A : utf8[from]
      from += isReturn && from + 1 < utf8.count && utf8[from + 1] == 0x0A ? 2 : 1
      to += 1
    }
    utf8.removeLast(utf8.count - to)
  }

  /// Blanks the lines of a code fence around the text.
  private mutating func dropFence() {
    let fence = UInt8(ascii: "`")
    guard let start = utf8.firstIndex(where: { !Self.isBlank($0) }),
      utf8[start...].starts(with: [fence, fence, fence]),
      let last = utf8.lastIndex(where: { !Self.isBlank($0) }), last >= start + 6,
      utf8[last - 2...last].allSatisfy({ $0 == fence }), utf8[last - 3] == 0x0A
    else { return }
    for index in last - 2...last { utf8[index] = 0x20 }
    var index = start
    while utf8[index] != 0x0A {
      utf8[index] = 0x20
      index += 1
    }
  }

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 || byte == 0x0A }
}
