extension Operation.Kind {
  init(from reader: inout ByteReader) throws(CodingError) {
    let tag = try reader.byte()
    guard let kind = Operation.Kind(rawValue: tag) else { throw .unknownKind(tag) }
    self = kind
  }
}

/// The log encoding of an operation: the key, or a key count and the keys, then the fields of its kind.
extension Operation {
  package var tag: UInt8 { kind.rawValue }
  package static func isKnown(tag: UInt8) -> Bool { Kind(rawValue: tag) != nil }

  package init(tag: UInt8, from reader: inout ByteReader) throws(CodingError) {
    guard let kind = Kind(rawValue: tag) else { throw .unknownKind(tag) }
    try self.init(kind, from: &reader)
  }

  package func write(to writer: inout ByteWriter) {
    switch self {
    case .get(let key), .delete(let key), .length(let key):
      writer.key(key)
    case .put(let key, let value), .append(let key, let value):
      writer.key(key)
      writer.bytes(value)
    case .compareAndSwap(let key, let expected, let new):
      writer.key(key)
      writer.optionalBytes(expected)
      writer.bytes(new)
    case .increment(let key, let amount):
      writer.key(key)
      writer.signedVarint(amount)
    case .exchange(let key, let value, let condition):
      writer.key(key)
      writer.byte(condition.rawValue)
      writer.bytes(value)
    case .getMany(let keys), .countPresent(let keys), .deleteMany(let keys):
      writer.varint(UInt64(keys.count))
      for key in keys.elements { writer.key(key) }
    case .putMany(let pairs):
      writer.varint(UInt64(pairs.count))
      for pair in pairs.elements {
        writer.key(pair.key)
        writer.bytes(pair.value)
      }
    case .transaction(let transaction): transaction.write(to: &writer)
    case .machine(let call):
      writer.byte(call.tag)
      writer.bytes(call.bytes)
    }
  }

  init(_ kind: Kind, from reader: inout ByteReader) throws(CodingError) {
    switch kind {
    case .get: self = .get(try reader.key())
    case .put:
      let key = try reader.key()
      self = .put(key, try reader.bytes())
    case .delete: self = .delete(try reader.key())
    case .compareAndSwap:
      let key = try reader.key()
      let expected = try reader.optionalBytes()
      self = .compareAndSwap(key, expected: expected, new: try reader.bytes())
    case .increment:
      let key = try reader.key()
      self = .increment(key, by: try reader.signedVarint())
    case .append:
      let key = try reader.key()
      self = .append(key, try reader.bytes())
    case .exchange:
      let key = try reader.key()
      let tag = try reader.byte()
      guard let condition = PutCondition(rawValue: tag) else { throw .unknownKind(tag) }
      self = .exchange(key, try reader.bytes(), condition)
    case .length: self = .length(try reader.key())
    case .getMany: self = .getMany(try Operation.keys(from: &reader))
    case .countPresent: self = .countPresent(try Operation.keys(from: &reader))
    case .deleteMany: self = .deleteMany(try Operation.keys(from: &reader))
    case .transaction: self = .transaction(try Transaction(from: &reader))
    case .machine:
      let tag = try reader.byte()
      guard let call = MachineCall(tag: tag, try reader.bytes()) else { throw .unknownKind(tag) }
      self = .machine(call)
    case .putMany:
      self = .putMany(
        try Operation.list(from: &reader) { (reader) throws(CodingError) in
          let key = try reader.key()
          return KeyedValue(key, try reader.bytes())
        })
    }
  }

  private static func keys(from reader: inout ByteReader) throws(CodingError) -> NonEmpty<Key> {
    try list(from: &reader) { (reader) throws(CodingError) in try reader.key() }
  }

  /// Reads a count and that many elements. Each takes at least one byte, so a bogus count cannot cause an allocation.
  private static func list<Element>(
    from reader: inout ByteReader, _ read: (inout ByteReader) throws(CodingError) -> Element
  ) throws(CodingError) -> NonEmpty<Element> {
    let start = reader.offset
    let count = try reader.varint()
    guard count <= UInt64(reader.remaining) else { throw .truncated(at: reader.offset) }
    var elements: [Element] = []
    for _ in 0..<count { elements.append(try read(&reader)) }
    guard let list = NonEmpty(elements) else { throw .malformedNumber(at: start) }
    return list
  }

  /// The encoded size of the keys and the other fields, in bytes.
  package var encodedSize: Int {
    switch self {
    case .get(let key), .delete(let key), .length(let key): return ByteWriter.size(ofKey: key)
    case .put(let key, let value), .append(let key, let value):
      return ByteWriter.size(ofKey: key) + ByteWriter.size(ofBytes: value)
    case .exchange(let key, let value, _):
      return ByteWriter.size(ofKey: key) + 1 + ByteWriter.size(ofBytes: value)
    case .compareAndSwap(let key, let expected, let new):
      return ByteWriter.size(ofKey: key) + ByteWriter.size(ofOptionalBytes: expected)
        + ByteWriter.size(ofBytes: new)
    case .increment(let key, let amount):
      return ByteWriter.size(ofKey: key) + ByteWriter.size(ofSignedVarint: amount)
    case .getMany(let keys), .countPresent(let keys), .deleteMany(let keys):
      var size = ByteWriter.size(ofVarint: UInt64(keys.count))
      for key in keys.elements { size += ByteWriter.size(ofKey: key) }
      return size
    case .putMany(let pairs):
      var size = ByteWriter.size(ofVarint: UInt64(pairs.count))
      for pair in pairs.elements {
        size += ByteWriter.size(ofKey: pair.key) + ByteWriter.size(ofBytes: pair.value)
      }
      return size
    case .transaction(let transaction): return transaction.encodedSize
    case .machine(let call): return 1 + ByteWriter.size(ofBytes: call.bytes)
    }
  }

  /// The tag byte of an operation.
  package enum Kind: UInt8 {
    case get = 1
    case put = 2
    case delete = 3
    case compareAndSwap = 4
    case increment = 5
    case append = 6
    case exchange = 7
    case length = 8
    case getMany = 9
    case countPresent = 10
    case putMany = 11
    case deleteMany = 12
    case transaction = 13
    case machine = 14
  }

  var kind: Kind {
    switch self {
    case .get: .get
    case .put: .put
    case .delete: .delete
    case .compareAndSwap: .compareAndSwap
    case .increment: .increment
    case .append: .append
    case .exchange: .exchange
    case .length: .length
    case .getMany: .getMany
    case .countPresent: .countPresent
    case .putMany: .putMany
    case .deleteMany: .deleteMany
    case .transaction: .transaction
    case .machine: .machine
    }
  }
}
