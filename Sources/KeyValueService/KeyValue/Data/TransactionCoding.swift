/// The encoding of a transaction within a command: time, seed, whether it was queued, the watched keys with their
/// tokens, and the commands, each with its tag byte and arguments. Numbers and strings are encoded as in ``Command``.
extension Transaction {
  /// The number of bytes that ``encoded()`` gives.
  package var encodedSize: Int {
    var size = ByteWriter.size(ofSignedVarint: time) + 8 + 1 + ByteWriter.size(ofVarint: UInt64(watched.count))
    for key in watched { size += ByteWriter.size(ofKey: key.key) + 8 }
    size += ByteWriter.size(ofVarint: UInt64(calls.count))
    for call in calls {
      size += 1 + ByteWriter.size(ofVarint: UInt64(call.arguments.count))
      for argument in call.arguments { size += ByteWriter.size(ofBytes: argument) }
    }
    return size
  }

  /// The transaction as bytes.
  package func encoded() -> [UInt8] {
    var writer = ByteWriter(capacity: encodedSize)
    write(to: &writer)
    return writer.result
  }

  /// Reads a transaction from exactly the bytes that ``encoded()`` gives; throws a ``CodingError`` for any others.
  package init(decoding bytes: [UInt8]) throws(CodingError) {
    var reader = ByteReader(bytes)
    try self.init(from: &reader)
    try reader.expectEnd()
  }

  func write(to writer: inout ByteWriter) {
    writer.signedVarint(time)
    writer.word(seed)
    writer.byte(!isQueued ? 0 : endsAtFullReply ? 1 : 2)
    writer.varint(UInt64(watched.count))
    for key in watched {
      writer.key(key.key)
      writer.word(UInt64(bitPattern: key.token))
    }
    writer.varint(UInt64(calls.count))
    for call in calls {
      writer.byte(call.command.rawValue)
      writer.varint(UInt64(call.arguments.count))
      for argument in call.arguments { writer.bytes(argument) }
    }
  }

  init(from reader: inout ByteReader) throws(CodingError) {
    let time = try reader.signedVarint()
    let seed = try reader.word()
    let form = try reader.byte()
    guard form <= 2 else { throw .unknownKind(form) }
    let isQueued = form > 0
    var watched: [Watched] = []
    for _ in 0..<(try reader.count()) {
      let key = try reader.key()
      watched.append(Watched(key, token: Int64(bitPattern: try reader.word())))
    }
    var calls: [Call] = []
    let start = reader.offset
    let count = try reader.count()
    // The replies of several commands need an array to form one reply.
    guard isQueued || count <= 1 else { throw .malformedNumber(at: start) }
    for _ in 0..<count { calls.append(try Call(from: &reader)) }
    self.init(calls, watched: watched, isQueued: isQueued, seed: seed)
    self.time = time
    endsAtFullReply = form == 1
  }
}

extension Transaction.Call {
  fileprivate init(from reader: inout ByteReader) throws(CodingError) {
    let tag = try reader.byte()
    guard let command = DataCommand(rawValue: tag) else { throw .unknownKind(tag) }
    let start = reader.offset
    let count = try reader.count()
    // The arity includes the command name. The store relies on this check when it indexes the arguments.
    guard command.takes(count + 1), count <= reader.remaining else { throw .malformedNumber(at: start) }
    var arguments: [[UInt8]] = []
    for _ in 0..<count { arguments.append(try reader.bytes()) }
    self.init(command, arguments)
  }
}

extension DataCommand {
  /// Whether the command accepts this many arguments, including its name.
  package func takes(_ count: Int) -> Bool {
    let arity = specification.arity
    return arity >= 0 ? count == arity : count >= -arity
  }
}
