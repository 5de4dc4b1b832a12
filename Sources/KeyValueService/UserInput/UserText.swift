/// The text of a user-supplied file, normalised to UTF-8 with LF line endings.
///
/// Reads UTF-8 and UTF-16, with or without a byte order mark, and any line endings. Line numbers are preserved. A file
/// in a legacy code page, a workbook or an archive is rejected with an error that names the format. A code fence around
/// the text, as copied from a page, counts as two blank lines.
package struct UserText: Hashable, Sendable {
  /// The text as UTF-8.
  package private(set) var utf8: [UInt8]

  /// The default limit on a file's size: 256 MiB.
  package static let mostBytes = 256 << 20

  /// Reads a file's bytes.
  package init(_ bytes: some Collection<UInt8>, atMost limit: Int = mostBytes) throws(UserFileError) {
    guard bytes.count <= limit else {
      throw UserFileError(.file, found: "\(bytes.count) bytes", expected: "at most \(limit)")
    }
    utf8 = try Self.decoded(Array(bytes))
    unifyLineEnds()
    dropFence()
  }

  /// The text as a string.
  package var string: String { String(decoding: utf8, as: UTF8.self) }

  /// Whether the text starts like JSON, with or without comments. Tables and YAML do not.
  package var isJSON: Bool { utf8.first { $0 > 0x20 }.map { "{[/".utf8.contains($0) } ?? false }

  private static func decoded(_ bytes: [UInt8]) throws(UserFileError) -> [UInt8] {
    for (mark, kind, advice) in foreign where bytes.starts(with: mark) {
      throw UserFileError(.file, found: kind, expected: advice)
    }
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return try valid(Array(bytes.dropFirst(3))) }
    if bytes.starts(with: [0xFF, 0xFE]) { return try fromUTF16(bytes.dropFirst(2), isBigEndian: false) }
    if bytes.starts(with: [0xFE, 0xFF]) { return try fromUTF16(bytes.dropFirst(2), isBigEndian: true) }
    if let isBigEndian = looksLikeUTF16(bytes) { return try fromUTF16(bytes[...], isBigEndian: isBigEndian) }
    return try valid(bytes)
  }

  /// Advice on exporting a workbook as CSV.
  package static let exportAdvice = "export the sheet with File > Save As > CSV UTF-8"

  /// The magic numbers of unsupported file formats.
  private static let foreign: [([UInt8], String, String)] = [
    ([0xFF, 0xFE, 0, 0], "UTF-32", "UTF-8: save the file in that encoding"),
    ([0, 0, 0xFE, 0xFF], "UTF-32", "UTF-8: save the file in that encoding"),
    (Array("PK\u{3}\u{4}".utf8), "a workbook or an archive", "text: \(exportAdvice), or unpack the archive"),
    ([0xD0, 0xCF, 0x11, 0xE0], "an old workbook", "text: \(exportAdvice)"),
    ([0x1F, 0x8B], "a file packed by gzip", "text: unpack it"),
  ]

  /// Detects UTF-16 without a byte order mark, in which every other byte of ASCII text is zero; true for big-endian.
  private static func looksLikeUTF16(_ bytes: [UInt8]) -> Bool? {
    let sample = bytes.prefix(1_024)
    guard sample.count >= 4 else { return nil }
    var zeros = [0, 0]
    for (index, byte) in sample.enumerated() where byte == 0 { zeros[index % 2] += 1 }
    let many = sample.count / 4
    if zeros[1] > many, zeros[0] == 0 { return false }
    if zeros[0] > many, zeros[1] == 0 { return true }
    return nil
  }

  private static func fromUTF16(_ bytes: ArraySlice<UInt8>, isBigEndian: Bool) throws(UserFileError) -> [UInt8] {
    guard bytes.count.isMultiple(of: 2) else {
      throw UserFileError(.file, found: "UTF-16 that ends within a character", expected: "the whole file")
    }
    let (high, low) = isBigEndian ? (0, 1) : (1, 0)
    let units = stride(from: bytes.startIndex, to: bytes.endIndex, by: 2).lazy.map { index in
      UInt16(bytes[index + high]) << 8 | UInt16(bytes[index + low])
    }
    var text: [UInt8] = []
    text.reserveCapacity(bytes.count / 2)
    let isBroken = transcode(
      units.makeIterator(), from: UTF16.self, to: UTF8.self, stoppingOnError: true, into: { text.append($0) })
    guard !isBroken else {
      throw UserFileError(
        .line(text.count { $0 == 0x0A } + 1, column: nil), found: "half a character of UTF-16",
        expected: "UTF-8 or UTF-16 text")
    }
    return text
  }

  /// Returns the bytes if they are valid UTF-8, and throws otherwise.
  private static func valid(_ bytes: [UInt8]) throws(UserFileError) -> [UInt8] {
    if String(validating: bytes, as: UTF8.self) != nil { return bytes }
    // A line break is never part of a multi-byte character, so each line can be validated separately.
    var line = 1
    for part in bytes.split(separator: 0x0A, omittingEmptySubsequences: false) {
      if String(validating: part, as: UTF8.self) == nil { break }
      line += 1
    }
    throw UserFileError(
      .line(line, column: nil), found: "bytes that are not UTF-8, as of Windows-1252 or another code page",
      expected: "UTF-8: save the file in that encoding")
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
