import RaftKeyValue

/// An incremental parser for the requests of a connection, whose bytes arrive in arbitrary chunks.
///
/// A request is an array of bulk strings, or one line of words (inline). An argument within one chunk is not copied
/// until ``moveArgument(_:in:)``. One that spans chunks is copied once, as its bytes arrive: an announced length alone
/// allocates nothing.
package struct RequestParser: Sendable {
  /// What the parser expects next.
  private enum Phase: UInt8, Sendable {
    case start
    case inline
    case count
    case length
    case body
    case bodyReturn
    case bodyNewline
  }

  package let limits: RequestLimits
  var arguments: ContiguousArray<RequestArgument> = []
  private var phase = Phase.start
  private var argumentsLeft = 0
  private var bodyLeft = 0
  private var total = 0
  private var isComplete = false
  /// The type marker of an incomplete line, and its bytes from earlier chunks.
  private var line: [UInt8] = []
  /// The bytes received so far of an argument that spans chunks.
  private var partial: [UInt8] = []

  /// The longest line that holds a number.
  private static let longestNumberLine = 32

  package init(limits: RequestLimits = RequestLimits()) { self.limits = limits }

  /// The number of arguments, including the command name; zero for an empty line.
  package var argumentCount: Int { arguments.count }

  /// The approximate size of the request in bytes.
  package var requestBytes: Int { total }

  /// The buffer capacity for lines and arguments that span chunks, in bytes.
  var reserved: Int { line.capacity + partial.capacity }

  /// Whether a request is partially parsed.
  package var isWithinRequest: Bool { phase != .start }

  /// Parses from an offset of the chunk; true when the request is complete, false when the chunk is used up.
  ///
  /// A complete request's arguments are valid until the next call, with the same chunk. Throws ``ProtocolError``, after
  /// which the parser must not be used.
  package mutating func next(in chunk: UnsafeRawBufferPointer, at offset: inout Int) throws(ProtocolError) -> Bool {
    if isComplete { forget() }
    while offset < chunk.count {
      switch phase {
      case .start:
        if chunk[offset] == UInt8(ascii: "*") {
          if let (count, end) = RequestParser.wholeNumber(in: chunk, at: offset + 1), count <= limits.arguments {
            argumentsLeft = count
            offset = end
            phase = .length
            continue
          }
          offset += 1
          // Marks the line as started, in case the chunk ends here.
          line.append(UInt8(ascii: "*"))
          phase = .count
        } else {
          phase = .inline
        }
      case .inline: if try takeInline(in: chunk, at: &offset) { return finish() }
      case .count: if try takeCount(in: chunk, at: &offset) { return finish() }
      case .length:
        guard takeWholeArgument(in: chunk, at: &offset) else {
          try takeLength(in: chunk, at: &offset)
          continue
        }
        argumentsLeft -= 1
        if argumentsLeft == 0 { return finish() }
      case .body: takeBody(in: chunk, at: &offset)
      case .bodyReturn:
        guard chunk[offset] == UInt8(ascii: "\r") else { throw .lineEndExpected }
        offset += 1
        phase = .bodyNewline
      case .bodyNewline:
        guard chunk[offset] == UInt8(ascii: "\n") else { throw .lineEndExpected }
        offset += 1
        argumentsLeft -= 1
        if argumentsLeft == 0 { return finish() }
        phase = .length
      }
    }
    own(in: chunk)
    return false
  }

  private mutating func finish() -> Bool {
    phase = .start
    isComplete = true
    return true
  }

  private mutating func forget() {
    arguments.removeAll(keepingCapacity: true)
    total = 0
    isComplete = false
  }

  /// Copies the arguments that point into a chunk that ends before the request does.
  private mutating func own(in chunk: UnsafeRawBufferPointer) {
    for place in arguments.indices {
      guard case .inChunk(let start, let count) = arguments[place] else { continue }
      arguments[place] = .owned(Array(chunk[start..<start + count]))
    }
  }

  // MARK: Fast path

  /// Parses an argument that lies entirely within the chunk, as nearly all do; false, and nothing is consumed, if it
  /// does not or is malformed.
  @inline(__always)
  private mutating func takeWholeArgument(in chunk: UnsafeRawBufferPointer, at offset: inout Int) -> Bool {
    guard line.isEmpty, chunk[offset] == UInt8(ascii: "$"),
      let (length, start) = RequestParser.wholeNumber(in: chunk, at: offset + 1), length <= limits.bulkBytes,
      total + length + 16 <= limits.requestBytes, chunk.count - start >= length + 2,
      chunk[start + length] == UInt8(ascii: "\r"), chunk[start + length + 1] == UInt8(ascii: "\n")
    else { return false }
    total += length + 16
    arguments.append(.inChunk(start: start, count: length))
    offset = start + length + 2
    return true
  }

  /// Parses a line within the chunk that holds only a positive integer, and returns the integer and the next line's
  /// offset; nil for anything else.
  @inline(__always)
  private static func wholeNumber(in chunk: UnsafeRawBufferPointer, at start: Int) -> (value: Int, end: Int)? {
    var (value, place) = (0, start)
    // Ten digits and the line terminator.
    let last = min(chunk.count - 1, start + 11)
    while place < last {
      let digit = chunk[place] &- UInt8(ascii: "0")
      if digit > 9 {
        guard value > 0, chunk[place] == UInt8(ascii: "\r"), chunk[place + 1] == UInt8(ascii: "\n") else { return nil }
        return (value, place + 2)
      }
      // Reject leading zeros.
      if value == 0, digit == 0 { return nil }
      value = value * 10 + Int(digit)
      place += 1
    }
    return nil
  }

  // MARK: Arrays

  /// Parses the argument count. Returns true if the request has no arguments and is therefore complete.
  private mutating func takeCount(
    in chunk: UnsafeRawBufferPointer, at offset: inout Int
  ) throws(ProtocolError) -> Bool {
    guard
      let count = try number(
        in: chunk, at: &offset, orElse: .invalidMultibulkLength, whenEndless: .countLineTooLong)
    else { return false }
    guard count <= limits.arguments else { throw .invalidMultibulkLength }
    guard count > 0 else { return true }
    argumentsLeft = count
    phase = .length
    return false
  }

  private mutating func takeLength(in chunk: UnsafeRawBufferPointer, at offset: inout Int) throws(ProtocolError) {
    if line.isEmpty, chunk[offset] != UInt8(ascii: "$") { throw .dollarExpected(found: chunk[offset]) }
    if line.isEmpty {
      offset += 1
      line.append(UInt8(ascii: "$"))
    }
    guard
      let length = try number(in: chunk, at: &offset, orElse: .invalidBulkLength, whenEndless: .lengthLineTooLong)
    else { return }
    guard length >= 0, length <= limits.bulkBytes else { throw .invalidBulkLength }
    total += length + 16
    guard total <= limits.requestBytes else { throw .requestTooLarge }
    if chunk.count - offset >= length {
      arguments.append(.inChunk(start: offset, count: length))
      offset += length
      phase = .bodyReturn
    } else {
      bodyLeft = length
      phase = .body
    }
  }

  private mutating func takeBody(in chunk: UnsafeRawBufferPointer, at offset: inout Int) {
    let count = min(bodyLeft, chunk.count - offset)
    partial.append(contentsOf: chunk[offset..<offset + count])
    offset += count
    bodyLeft -= count
    guard bodyLeft == 0 else { return }
    arguments.append(.owned(partial))
    partial = []
    phase = .bodyReturn
  }

  /// The number that the line at the offset holds; nil when the chunk ends before the line does.
  private mutating func number(
    in chunk: UnsafeRawBufferPointer, at offset: inout Int, orElse error: ProtocolError, whenEndless: ProtocolError
  ) throws(ProtocolError) -> Int? {
    var end = offset
    // The line's type marker does not count.
    let last = min(chunk.count, offset + RequestParser.longestNumberLine - line.count + 2)
    while end < last, chunk[end] != UInt8(ascii: "\n") { end += 1 }
    guard end < last else {
      line.append(contentsOf: chunk[offset..<end])
      offset = end
      guard line.count <= RequestParser.longestNumberLine + 1 else { throw whenEndless }
      return nil
    }
    let value: Int?
    if line.count == 1 {
      value = RequestParser.number(UnsafeRawBufferPointer(rebasing: chunk[offset..<end]))
    } else {
      line.append(contentsOf: chunk[offset..<end])
      value = line.withUnsafeBytes { RequestParser.number(UnsafeRawBufferPointer(rebasing: $0.dropFirst())) }
    }
    line.removeAll(keepingCapacity: true)
    offset = end + 1
    guard let value else { throw error }
    return value
  }

  /// Parses the number in a line that ends with a carriage return.
  private static func number(_ line: UnsafeRawBufferPointer) -> Int? {
    guard let last = line.last, last == UInt8(ascii: "\r") else { return nil }
    return RedisNumber.integer(UnsafeRawBufferPointer(rebasing: line.dropLast())).map(Int.init)
  }

  // MARK: Lines

  /// Parses an inline request, and returns whether its line is complete.
  private mutating func takeInline(
    in chunk: UnsafeRawBufferPointer, at offset: inout Int
  ) throws(ProtocolError) -> Bool {
    var end = offset
    let last = min(chunk.count, offset + limits.inlineBytes - line.count + 1)
    while end < last, chunk[end] != UInt8(ascii: "\n") { end += 1 }
    line.append(contentsOf: chunk[offset..<end])
    guard end < last else {
      offset = end
      guard line.count <= limits.inlineBytes else { throw .inlineTooLong }
      return false
    }
    offset = end + 1
    if line.last == UInt8(ascii: "\r") { line.removeLast() }
    try InlineWords.split(line, limit: limits.arguments, into: &arguments)
    total = line.count + 16 * arguments.count
    line.removeAll(keepingCapacity: true)
    return true
  }
}
