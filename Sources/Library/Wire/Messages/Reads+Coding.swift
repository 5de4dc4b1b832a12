import Raft

extension ReadIndexRequest {
  private static let headSize = 16

  var encodedSize: Int { Self.headSize + (lease == nil ? 0 : HolderMessage.encodedSize) }

  func write(to writer: inout WireWriter) {
    writer.term(term)
    writer.number(id.rawValue)
    lease?.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(Self.headSize, .fields)
    let term = reader.term()
    self.init(term: term, id: ReadID(reader.number(UInt64.self)))
    if id == .lease, reader.remaining > 0 { lease = try HolderMessage(from: &reader) }
  }
}

extension ReadIndexResponse {
  private static let headSize = 25

  var encodedSize: Int { Self.headSize + (lease?.encodedSize ?? 0) }

  func write(to writer: inout WireWriter) {
    writer.term(term)
    writer.number(id.rawValue)
    writer.flag(index != nil)
    writer.index(index ?? .zero)
    lease?.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(Self.headSize, .fields)
    let term = reader.term()
    let id = ReadID(reader.number(UInt64.self))
    let isKnown = try reader.flag()
    let index = reader.index()
    self.init(term: term, id: id, index: isKnown ? index : nil)
    if id == .lease, reader.remaining > 0 { lease = try GrantorMessage(from: &reader) }
  }
}

extension QuorumReadRequest {
  static let encodedSize = 8

  func write(to writer: inout WireWriter) { writer.number(id.rawValue) }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(QuorumReadRequest.encodedSize, .fields)
    self.init(id: ReadID(reader.number(UInt64.self)))
  }
}

extension QuorumReadResponse {
  var encodedSize: Int { 25 + (configuration?.encodedSize ?? 0) }

  func write(to writer: inout WireWriter) {
    writer.number(id.rawValue)
    writer.term(term)
    writer.index(last)
    writer.flag(configuration != nil)
    configuration?.write(to: &writer)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(25, .fields)
    let id = ReadID(reader.number(UInt64.self))
    let term = reader.term()
    let last = reader.index()
    let configuration = try reader.flag() ? try Configuration(from: &reader) : nil
    self.init(id: id, term: term, last: last, configuration: configuration)
  }
}
