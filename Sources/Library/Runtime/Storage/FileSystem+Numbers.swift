import RaftStorage

/// The small files beside a member's log, which hold lines of numbers.
extension FileSystem {
  /// The numbers of a file with one line; nil when there is no such file.
  mutating func numbers(in name: String, count: Int) throws(StorageError) -> [UInt64]? {
    try lines(in: name, count: count, lines: 1...1)?[0]
  }

  /// Each line has `count` numbers. Nil when there is no such file.
  mutating func lines(in name: String, count: Int, lines expected: ClosedRange<Int>) throws(StorageError)
    -> [[UInt64]]?
  {
    guard try list().contains(name) else { return nil }
    let longest = 21 * count * expected.upperBound
    let text = String(decoding: try bytes(of: try open(name, .read), limit: longest), as: UTF8.self)
    let words = text.split(separator: "\n").map { $0.split(separator: " ") }
    let lines = words.map { $0.compactMap { UInt64($0) } }
    guard text.hasSuffix("\n"), expected.contains(lines.count), words.allSatisfy({ $0.count == count }),
      lines.allSatisfy({ $0.count == count })
    else {
      let form =
        (expected.upperBound == 1 ? "one line" : "lines") + (count == 1 ? " with a number" : " with \(count) numbers")
      throw .file(FileError(operation: "read", file: name, reason: .other("found other text, expected \(form)")))
    }
    return lines
  }

  /// Replaces a small file atomically and durably.
  mutating func replace(_ name: String, with text: String) throws(StorageError) { try replace(name) { _ in text } }

  /// The same for a text that describes the new file.
  mutating func replace(_ name: String, with text: (File) throws(StorageError) -> String) throws(StorageError) {
    let temporary = name + ".new"
    if try list().contains(temporary) { try remove(temporary) }
    let file = try create(temporary)
    try writeAll(Array(try text(file).utf8), to: file, at: 0)
    try synchronize(file)
    try rename(temporary, to: name)
    try synchronizeDirectory()
  }
}
