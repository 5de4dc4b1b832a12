import Raft
import RaftWire

/// The wire encoding of an operation: its kind and key, then the fields of that kind.
extension Operation: WireCodable {
  @inline(__always)
  package var wireSize: Int {
    switch self {
    case .get(let key), .delete(let key), .length(let key): 5 + key.count
    case .put(let key, let value), .append(let key, let value): 9 + key.count + value.count
    case .compareAndSwap(let key, let expected, let new):
      10 + key.count + (expected.map { 4 + $0.count } ?? 0) + new.count
    case .increment(let key, _): 13 + key.count
    case .exchange(let key, let value, _): 10 + key.count + value.count
    case .getMany(let keys), .countPresent(let keys), .deleteMany(let keys):
      keys.elements.reduce(5) { $0 + 4 + $1.count }
    case .putMany(let pairs): pairs.elements.reduce(5) { $0 + 8 + $1.key.count + $1.value.count }
    case .transaction(let transaction): 5 + transaction.encodedSize
    case .machine(let call): 6 + call.bytes.count
    }
  }

  @inline(__always)
  package func write(to writer: inout WireWriter) {
    switch self {
    case .get(let key): Self.write(.get, key, to: &writer)
    case .put(let key, let value):
      Self.write(.put, key, to: &writer)
      writer.bytes(value)
    case .delete(let key): Self.write(.delete, key, to: &writer)
    case .compareAndSwap(let key, let expected, let new):
      Self.write(.compareAndSwap, key, to: &writer)
      writer.optionalBytes(expected)
      writer.bytes(new)
    case .increment(let key, let amount):
      Self.write(.increment, key, to: &writer)
      writer.number(amount)
    case .append(let key, let value):
      Self.write(.append, key, to: &writer)
      writer.bytes(value)
    case .exchange(let key, let value, let condition):
      Self.write(.exchange, key, to: &writer)
      writer.byte(condition.rawValue)
      writer.bytes(value)
    case .length(let key): Self.write(.length, key, to: &writer)
    case .getMany(let keys): Self.write(.getMany, keys, to: &writer)
    case .countPresent(let keys): Self.write(.countPresent, keys, to: &writer)
    case .deleteMany(let keys): Self.write(.deleteMany, keys, to: &writer)
    case .putMany(let pairs):
      writer.byte(Kind.putMany.rawValue)
      writer.number(UInt32(pairs.count))
      for pair in pairs.elements {
        writer.key(pair.key)
        writer.bytes(pair.value)
      }
    case .transaction(let transaction):
      writer.byte(Kind.transaction.rawValue)
      writer.bytes(transaction.encoded())
    case .machine(let call):
      writer.byte(Kind.machine.rawValue)
      writer.byte(call.tag)
      writer.bytes(call.bytes)
    }
  }

  private static func write(_ kind: Kind, _ keys: NonEmpty<Key>, to writer: inout WireWriter) {
    writer.byte(kind.rawValue)
    writer.number(UInt32(keys.count))
    for key in keys.elements { writer.key(key) }
  }

  @inline(__always)
  private static func write(_ kind: Kind, _ key: Key, to writer: inout WireWriter) {
    writer.byte(kind.rawValue)
    writer.key(key)
  }

  @inline(__always)
  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(1, .operation)
    let tag = reader.byte()
    guard let kind = Kind(rawValue: tag) else {
      throw reader.error(.unknownValue(.operation, found: UInt64(tag)), back: 1)
    }
    switch kind {
    case .getMany: self = .getMany(try Self.keys(from: &reader))
    case .countPresent: self = .countPresent(try Self.keys(from: &reader))
    case .deleteMany: self = .deleteMany(try Self.keys(from: &reader))
    case .putMany: self = .putMany(try Self.pairs(from: &reader))
    case .transaction: self = .transaction(try Transaction(from: &reader))
    case .machine: self = .machine(try MachineCall(from: &reader))
    case .get, .put, .delete, .compareAndSwap, .increment, .append, .exchange, .length:
      self = try Self.single(kind, try reader.key(), from: &reader)
    }
  }

  @inline(__always)
  private static func single(_ kind: Kind, _ key: Key, from reader: inout WireReader) throws(WireError) -> Self {
    let limits = reader.limits
    switch kind {
    case .get: return .get(key)
    case .put: return .put(key, try reader.bytes(.value, limit: limits.valueBytes))
    case .delete: return .delete(key)
    case .compareAndSwap:
      let expected = try reader.optionalBytes(.value, limit: limits.valueBytes)
      return .compareAndSwap(key, expected: expected, new: try reader.bytes(.value, limit: limits.valueBytes))
    case .increment:
      try reader.need(8, .operation)
      return .increment(key, by: reader.number(Int64.self))
    case .append: return .append(key, try reader.bytes(.value, limit: limits.valueBytes))
    case .exchange:
      try reader.need(1, .condition)
      let code = reader.byte()
      guard let condition = PutCondition(rawValue: code) else {
        throw reader.error(.unknownValue(.condition, found: UInt64(code)), back: 1)
      }
      return .exchange(key, try reader.bytes(.value, limit: limits.valueBytes), condition)
    case .length: return .length(key)
    case .getMany, .countPresent, .putMany, .deleteMany, .transaction, .machine:
      preconditionFailure("an operation over several keys has no one key")
    }
  }

  private static func keys(from reader: inout WireReader) throws(WireError) -> NonEmpty<Key> {
    let count = try reader.count(.keys, limit: reader.limits.listLength, minimumSize: 4)
    var keys: [Key] = []
    keys.reserveCapacity(count)
    for _ in 0..<count { keys.append(try reader.key()) }
    guard let list = NonEmpty(keys) else { throw reader.error(.unknownValue(.keys, found: 0), back: 4) }
    return list
  }

  private static func pairs(from reader: inout WireReader) throws(WireError) -> NonEmpty<KeyedValue> {
    let count = try reader.count(.keys, limit: reader.limits.listLength, minimumSize: 8)
    var pairs: [KeyedValue] = []
    pairs.reserveCapacity(count)
    for _ in 0..<count {
      let key = try reader.key()
      pairs.append(KeyedValue(key, try reader.bytes(.value, limit: reader.limits.valueBytes)))
    }
    guard let list = NonEmpty(pairs) else { throw reader.error(.unknownValue(.keys, found: 0), back: 4) }
    return list
  }
}

extension Transaction {
  /// Reads a size and a transaction in the key-value store's own encoding.
  init(from reader: inout WireReader) throws(WireError) {
    let bytes = try reader.bytes(.transaction, limit: reader.limits.bodyBytes)
    do {
      try self.init(decoding: bytes)
    } catch {
      throw reader.error(.nested(.transaction, "\(error)"), back: bytes.count)
    }
  }
}

extension WireWriter {
  @inline(__always)
  mutating func key(_ key: Key) {
    number(UInt32(key.count))
    key.withBytes { raw(UnsafeRawBufferPointer($0)) }
  }

  /// A presence flag, followed by length-prefixed bytes if it is set.
  @inline(__always)
  mutating func optionalBytes(_ value: [UInt8]?) {
    flag(value != nil)
    if let value { bytes(value) }
  }
}

extension WireReader {
  @inline(__always)
  mutating func key() throws(WireError) -> Key {
    Key(copying: try view(.key, limit: limits.keyBytes).assumingMemoryBound(to: UInt8.self))
  }

  @inline(__always)
  mutating func optionalBytes(_ field: WireField, limit: Int) throws(WireError) -> [UInt8]? {
    try need(1, field)
    return try flag() ? try bytes(field, limit: limit) : nil
  }
}
