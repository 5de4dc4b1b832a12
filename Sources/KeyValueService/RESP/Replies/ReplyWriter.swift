import RaftKeyValue

/// Appends replies to a reusable buffer.
package struct ReplyWriter: Sendable {
  /// The encoded replies, concatenated.
  package private(set) var bytes: [UInt8] = []
  /// The protocol version for subsequent replies.
  var version = RESPVersion.two

  package init(capacity: Int = 0) { bytes.reserveCapacity(capacity) }

  package var count: Int { bytes.count }

  /// Empties the buffer, keeping its capacity unless that exceeds `limit`.
  package mutating func removeAll(keeping limit: Int = .max) {
    bytes.removeAll(keepingCapacity: bytes.capacity <= limit)
  }

  /// Drops leading bytes that have been sent.
  package mutating func removeFirst(_ count: Int) {
    if count == bytes.count { bytes.removeAll(keepingCapacity: true) } else { bytes.removeFirst(count) }
  }

  /// A status, such as `+OK`.
  package mutating func status(_ text: StaticString) {
    byte(UInt8(ascii: "+"))
    literal(text)
    endLine()
  }

  /// `+OK`.
  package mutating func ok() { literal("+OK\r\n") }

  /// An integer.
  package mutating func integer(_ value: Int64) { number(value, after: UInt8(ascii: ":")) }

  /// A bulk string.
  package mutating func bulk(_ value: [UInt8]) {
    number(Int64(value.count), after: UInt8(ascii: "$"))
    bytes.append(contentsOf: value)
    endLine()
  }

  /// A bulk string of a text's UTF-8 bytes.
  package mutating func bulk(_ value: String) {
    number(Int64(value.utf8.count), after: UInt8(ascii: "$"))
    bytes.append(contentsOf: value.utf8)
    endLine()
  }

  /// A null bulk string.
  package mutating func null() { literal(version == .two ? "$-1\r\n" : "_\r\n") }

  /// A null array.
  package mutating func nullArray() { literal(version == .two ? "*-1\r\n" : "_\r\n") }

  /// A bulk string, or null.
  package mutating func bulkOrNull(_ value: [UInt8]?) {
    if let value { bulk(value) } else { null() }
  }

  /// The header of an array of `count` replies.
  package mutating func array(_ count: Int) { number(Int64(count), after: UInt8(ascii: "*")) }

  /// The header of a map of `count` key-value pairs.
  package mutating func map(_ count: Int) {
    if version == .two { array(2 * count) } else { number(Int64(count), after: UInt8(ascii: "%")) }
  }

  /// The header of a set of `count` replies.
  package mutating func set(_ count: Int) {
    number(Int64(count), after: UInt8(ascii: version == .two ? "*" : "~"))
  }

  /// A floating-point number.
  package mutating func double(_ value: Double) {
    let text = RedisNumber.bytes(value)
    if version == .two { return bulk(text) }
    byte(UInt8(ascii: ","))
    bytes.append(contentsOf: text)
    endLine()
  }

  /// A verbatim string.
  package mutating func verbatim(_ text: [UInt8]) {
    if version == .two { return bulk(text) }
    number(Int64(text.count + 4), after: UInt8(ascii: "="))
    literal("txt:")
    bytes.append(contentsOf: text)
    endLine()
  }

  /// A bulk string.
  mutating func bulk(_ value: ArraySlice<UInt8>) {
    number(Int64(value.count), after: UInt8(ascii: "$"))
    bytes.append(contentsOf: value)
    endLine()
  }

  /// Replies that are already encoded.
  package mutating func encoded(_ replies: some Sequence<UInt8>) { bytes.append(contentsOf: replies) }

  mutating func byte(_ value: UInt8) { bytes.append(value) }

  mutating func literal(_ text: StaticString) {
    bytes.append(contentsOf: UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  mutating func endLine() {
    bytes.append(UInt8(ascii: "\r"))
    bytes.append(UInt8(ascii: "\n"))
  }

  /// Text within a line; line breaks become spaces.
  mutating func text(_ value: some Sequence<UInt8>) {
    for byte in value { bytes.append(byte == 0x0D || byte == 0x0A ? 0x20 : byte) }
  }

  private mutating func number(_ value: Int64, after mark: UInt8) {
    byte(mark)
    decimal(value)
    endLine()
  }

  /// A number in decimal.
  mutating func decimal(_ value: Int64) {
    var rest = value.magnitude
    if value < 0 { byte(UInt8(ascii: "-")) }
    if rest < 10 { return byte(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest)) }
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { digits in
      var start = 20
      while rest > 0 {
        start -= 1
        digits.initializeElement(at: start, to: UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10))
        rest /= 10
      }
      bytes.append(contentsOf: UnsafeBufferPointer(rebasing: digits[start..<20]))
    }
  }
}
