import RaftBase

/// A buffered file reader: a sliding window over the file that grows only up to a limit.
struct InputBytes: ~Copyable {
  let path: String
  /// The file's name, for error messages.
  let name: String
  /// The buffer; only the bytes in `range` are valid.
  var bytes: [UInt8]
  /// The bytes not consumed yet.
  private(set) var range: Range<Int>
  /// Whether the end of the file has been read into the buffer.
  private(set) var isAtEnd = false

  /// The open file; nil if the whole content is in memory.
  private let file: OpenFile<TraceError>?
  private let limit: Int

  /// Opens a file; `limit` bounds the buffer size.
  init(path: String, limit: Int) throws(TraceError) {
    file = try OpenFile<TraceError>.open(path)
    self.path = path
    name = path.split(separator: "/").last.map(String.init) ?? path
    self.limit = limit
    bytes = [UInt8](repeating: 0, count: min(limit, 1 << 18) + 1)
    range = 0..<0
  }

  /// Reads from in-memory bytes that were derived from the file at `path`.
  init(_ bytes: [UInt8], madeOf path: String, name: String, limit: Int) {
    file = nil
    self.path = path
    self.name = name
    self.limit = limit
    self.bytes = bytes
    range = 0..<bytes.count
    isAtEnd = true
  }

  /// Drops the first `count` buffered bytes.
  mutating func consume(_ count: Int) { range = (range.lowerBound + count)..<range.upperBound }

  /// Reads more bytes into the buffer; false at the end of the file or when the limit is reached.
  mutating func fill() throws(TraceError) -> Bool {
    guard let file, !isAtEnd, range.count <= limit else { return false }
    if range.lowerBound > 0 {
      let held = range.count
      bytes.withUnsafeMutableBytes { buffer in
        buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(buffer)[range]))
      }
      range = 0..<held
    }
    if range.upperBound == bytes.count {
      bytes.append(contentsOf: repeatElement(0, count: min(bytes.count, limit + 1 - bytes.count)))
    }
    let start = range.upperBound
    let count = try bytes.withUnsafeMutableBufferPointer { (buffer) throws(TraceError) -> Int in
      try file.readSome(
        into: UnsafeMutableRawBufferPointer(rebasing: UnsafeMutableRawBufferPointer(buffer)[start...]))
    }
    isAtEnd = count == 0
    range = range.lowerBound..<(start + count)
    return count > 0
  }

  /// The index of the first buffered byte at or after `start` that equals `byte`.
  func firstIndex(of byte: UInt8, from start: Int) -> Int? {
    bytes[start..<range.upperBound].withUnsafeBufferPointer { slice in
      slice.firstIndex(of: byte).map { $0 + start }
    }
  }
}
