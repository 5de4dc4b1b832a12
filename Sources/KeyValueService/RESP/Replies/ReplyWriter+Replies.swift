import RaftKeyValue

/// Encodes the store's replies to Redis commands in RESP2 or RESP3.
extension ReplyWriter {
  mutating func reply(_ reply: Reply) {
    var parts = reply.parts
    // The number of pair elements that remain. RESP3 wraps each pair in a two-element array.
    var halves = 0
    while let part = parts.next() {
      if halves > 0 {
        if halves % 2 == 0 { array(2) }
        halves -= 1
      }
      switch part {
      case .status(let word): line(UInt8(ascii: "+"), word)
      case .error(let message): line(UInt8(ascii: "-"), message)
      case .integer(let value): integer(value)
      case .bulk(let value): bulk(value)
      case .double(let value): double(value)
      case .null: null()
      case .nullArray: nullArray()
      case .array(let count): array(count)
      case .set(let count): set(count)
      case .map(let count): map(count)
      case .pairs(let count):
        array(version == .two ? 2 * count : count)
        if version == .three { halves = 2 * count }
      case .literal(let replies): encoded(replies)
      }
    }
  }

  private mutating func line(_ mark: UInt8, _ content: ArraySlice<UInt8>) {
    byte(mark)
    text(content)
    endLine()
  }
}
