import Raft

/// The request ID, the kind of reply, then the fields of that kind.
extension AdminReply {
  var encodedSize: Int {
    switch answer {
    case .done: 9
    case .status(let status): 9 + status.encodedSize
    case .proposed: 9 + 16
    case .refused(let refusal): 9 + refusal.encodedSize
    case .state(let part): 9 + 16 + 8 + 4 + part.bytes.count
    }
  }

  func write(to writer: inout WireWriter) {
    writer.number(id)
    switch answer {
    case .done: writer.byte(1)
    case .status(let status):
      writer.byte(2)
      status.write(to: &writer)
    case .proposed(let position):
      writer.byte(3)
      writer.position(position)
    case .refused(let refusal):
      writer.byte(4)
      refusal.write(to: &writer)
    case .state(let part):
      writer.byte(5)
      writer.position(part.last)
      writer.number(part.offset)
      writer.bytes(part.bytes)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(9, .fields)
    let id = reader.number(UInt64.self)
    let tag = reader.byte()
    let answer: AdminResponse
    switch tag {
    case 1: answer = .done
    case 2: answer = .status(try NodeStatus(from: &reader))
    case 3:
      try reader.need(16, .answer)
      answer = .proposed(reader.position())
    case 4: answer = .refused(try AdminRejection(from: &reader))
    case 5:
      try reader.need(24, .answer)
      let last = reader.position()
      let offset = reader.number(UInt64.self)
      let bytes = try reader.bytes(.chunk, limit: reader.limits.snapshotChunkBytes)
      answer = .state(StatePart(last: last, offset: offset, bytes: bytes))
    default: throw reader.error(.unknownValue(.answer, found: UInt64(tag)), back: 1)
    }
    self.init(id: id, answer: answer)
  }
}
