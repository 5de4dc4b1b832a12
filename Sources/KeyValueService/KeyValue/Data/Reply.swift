/// One or more consecutive replies to Redis commands, in an internal encoding that is later rendered as RESP2 or RESP3.
///
/// Each part is a tag byte followed by its payload; arrays, maps, sets and pair lists carry their element count.
package struct Reply: Hashable, Sendable {
  /// The encoding.
  package private(set) var bytes: [UInt8] = []

  /// Creates an empty reply.
  package init() {}

  /// A part of a reply.
  package enum Part: Equatable, Sendable {
    /// A simple string such as `OK`.
    case status(ArraySlice<UInt8>)
    /// An error.
    case error(ArraySlice<UInt8>)
    /// An integer.
    case integer(Int64)
    /// A bulk string.
    case bulk(ArraySlice<UInt8>)
    /// A floating-point number.
    case double(Double)
    /// The absence of a value.
    case null
    /// The absence of an array.
    case nullArray
    /// This many replies follow.
    case array(Int)
    /// This many distinct replies follow.
    case set(Int)
    /// This many key-value pairs follow.
    case map(Int)
    /// This many pairs follow: nested arrays in RESP3, a flat array in RESP2.
    case pairs(Int)
    /// A reply that is already encoded as RESP.
    case literal(ArraySlice<UInt8>)
  }

  private enum Kind: UInt8 {
    case status = 1
    case error, integer, bulk, double, null, nullArray, array, set, map, pairs, literal
  }

  // MARK: Writing

  mutating func status(_ text: StaticString) { write(.status, text) }

  mutating func ok() { status("OK") }

  mutating func error(_ error: DataError) {
    write(.error, number: UInt64(error.message.utf8CodeUnitCount + error.detail.count))
    append(error.message)
    bytes.append(contentsOf: error.detail)
  }

  /// Appends an error with the given message.
  package mutating func error(_ text: String) { write(.error, Array(text.utf8)) }

  mutating func integer(_ value: Int64) { write(.integer, number: ByteWriter.zigzag(value)) }

  mutating func integer(_ value: Int) { integer(Int64(value)) }

  mutating func flag(_ value: Bool) { integer(value ? 1 as Int64 : 0) }

  mutating func bulk(_ value: [UInt8]) { write(.bulk, value) }

  mutating func bulkOrNull(_ value: [UInt8]?) {
    if let value { bulk(value) } else { null() }
  }

  mutating func double(_ value: Double) {
    bytes.append(Kind.double.rawValue)
    bytes.append(bigEndian: value.bitPattern)
  }

  mutating func null() { bytes.append(Kind.null.rawValue) }

  mutating func nullArray() { bytes.append(Kind.nullArray.rawValue) }

  mutating func array(_ count: Int) { write(.array, number: UInt64(count)) }

  mutating func array(of values: [[UInt8]]) {
    array(values.count)
    for value in values { bulk(value) }
  }

  mutating func set(_ count: Int) { write(.set, number: UInt64(count)) }

  mutating func map(_ count: Int) { write(.map, number: UInt64(count)) }

  mutating func pairs(_ count: Int) { write(.pairs, number: UInt64(count)) }

  mutating func literal(_ reply: [UInt8]) { write(.literal, reply) }

  /// Whether the reply is already too large to send, so that writing more is pointless.
  var isOverfull: Bool { bytes.count > 2 * Store.largestReply + 128 }

  /// Truncates the reply to `count` bytes.
  mutating func cut(to count: Int) { bytes.removeSubrange(count...) }

  private mutating func write(_ kind: Kind, _ text: StaticString) {
    write(kind, number: UInt64(text.utf8CodeUnitCount))
    append(text)
  }

  private mutating func append(_ text: StaticString) {
    bytes.append(contentsOf: UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  private mutating func write(_ kind: Kind, _ value: [UInt8]) {
    write(kind, number: UInt64(value.count))
    bytes.append(contentsOf: value)
  }

  private mutating func write(_ kind: Kind, number: UInt64) {
    bytes.append(kind.rawValue)
    bytes.append(varint: number)
  }

  // MARK: Reading

  /// Wraps bytes that encode exactly one reply; throws a ``CodingError`` otherwise.
  package init(decoding bytes: [UInt8]) throws(CodingError) {
    var parts = Parts(bytes)
    var wanted = 1
    while wanted > 0 {
      guard let part = try parts.read() else { throw .truncated(at: bytes.count) }
      wanted -= 1
      switch part {
      case .array(let count), .set(let count): wanted += count
      case .map(let count), .pairs(let count): wanted += 2 * count
      default: break
      }
      // Each part takes at least one byte.
      guard wanted <= parts.remaining else { throw .truncated(at: bytes.count) }
    }
    guard parts.remaining == 0 else { throw .trailingBytes(parts.remaining) }
    self.bytes = bytes
  }

  /// An iterator over the parts.
  package var parts: Parts { Parts(bytes) }

  /// Decodes the parts in order.
  package struct Parts: IteratorProtocol, Sendable {
    private var reader: ByteReader

    init(_ bytes: [UInt8]) { reader = ByteReader(bytes) }

    var remaining: Int { reader.remaining }

    /// The next part; nil at the end.
    package mutating func next() -> Part? { try? read() }

    mutating func read() throws(CodingError) -> Part? {
      guard remaining > 0 else { return nil }
      let byte = try reader.byte()
      guard let kind = Kind(rawValue: byte) else { throw .unknownKind(byte) }
      switch kind {
      case .status: return .status(try slice())
      case .error: return .error(try slice())
      case .bulk: return .bulk(try slice())
      case .literal: return .literal(try slice())
      case .integer: return .integer(try reader.signedVarint())
      case .double: return .double(Double(bitPattern: try reader.slice(of: 8).reduce(0) { $0 << 8 | UInt64($1) }))
      case .null: return .null
      case .nullArray: return .nullArray
      case .array: return .array(try count())
      case .set: return .set(try count())
      case .map: return .map(try count())
      case .pairs: return .pairs(try count())
      }
    }

    /// Reads the count of a sequence whose elements take at least one byte each.
    private mutating func count() throws(CodingError) -> Int {
      let value = try reader.varint()
      guard value <= UInt64(remaining) else { throw .truncated(at: reader.offset) }
      return Int(value)
    }

    private mutating func slice() throws(CodingError) -> ArraySlice<UInt8> { try reader.slice(of: try reader.varint()) }
  }
}
