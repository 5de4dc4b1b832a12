import Raft
import RaftReplica

extension QuiescenceNotice {
  static let encodedSize = 16

  func write(to writer: inout WireWriter) {
    writer.number(term.rawValue)
    writer.number(last.rawValue)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(QuiescenceNotice.encodedSize, .fields)
    let term = Term(reader.number(UInt64.self))
    self.init(term: term, last: LogIndex(reader.number(UInt64.self)))
  }
}
