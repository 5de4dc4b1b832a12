import RaftKeyValue

/// One argument of a request.
enum RequestArgument: Sendable {
  /// Within the chunk that the request ended in.
  case inChunk(start: Int, count: Int)
  /// Copied, because its request spans chunks.
  case owned([UInt8])
}

/// Access to a request's arguments.
extension RequestParser {
  /// The length of an argument in bytes.
  package func count(of place: Int) -> Int {
    switch arguments[place] {
    case .inChunk(_, let count): count
    case .owned(let bytes): bytes.count
    }
  }

  /// Moves out the bytes of an argument. Call it at most once per argument.
  package mutating func moveArgument(_ place: Int, in chunk: UnsafeRawBufferPointer) -> [UInt8] {
    switch arguments[place] {
    case .inChunk(let start, let count):
      return Array(UnsafeRawBufferPointer(rebasing: chunk[start..<start + count]))
    case .owned(let bytes):
      arguments[place] = .inChunk(start: 0, count: 0)
      return bytes
    }
  }

  /// An argument as an ``UppercaseWord``; `none` if it is too long.
  @inline(__always)
  func word(_ place: Int, in chunk: UnsafeRawBufferPointer) -> UppercaseWord {
    withArgument(place, in: chunk) { UppercaseWord($0) }
  }

  /// An argument as a 64-bit decimal integer; nil if it is not one.
  func integer(_ place: Int, in chunk: UnsafeRawBufferPointer) -> Int64? {
    withArgument(place, in: chunk) { RedisNumber.integer($0) }
  }

  @inline(__always)
  func withArgument<Result>(
    _ place: Int, in chunk: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer) -> Result
  ) -> Result {
    switch arguments[place] {
    case .inChunk(let start, let count): body(UnsafeRawBufferPointer(rebasing: chunk[start..<start + count]))
    case .owned(let bytes): bytes.withUnsafeBytes(body)
    }
  }
}
