import Raft

/// The leader of the frame's group has nothing to say until somebody asks for something: a member that has the same log, and knows that
/// all of it is committed, expects no heartbeats for as long as the leader's process is connected.
package struct Rest: Hashable, Sendable {
  /// The leader's term.
  package var term: Term
  /// The end of its log.
  package var last: LogIndex

  /// Makes the frame.
  package init(term: Term, last: LogIndex) {
    self.term = term
    self.last = last
  }
}

extension Rest {
  static let encodedSize = 16

  func write(to writer: inout WireWriter) {
    writer.number(term.rawValue)
    writer.number(last.rawValue)
  }

  init(from reader: inout WireReader) throws(WireError) {
    try reader.need(Rest.encodedSize, .fields)
    let term = Term(reader.number(UInt64.self))
    self.init(term: term, last: LogIndex(reader.number(UInt64.self)))
  }
}
