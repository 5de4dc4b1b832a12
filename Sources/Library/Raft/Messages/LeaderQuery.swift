/// An observer's question to a member other than its source, when it suspects that the source has missed an election.
public struct LeaderQuery: Sendable, Hashable {}

extension LeaderQuery: Announcement {
  static var kind: FrameKind { .leaderQuery }
  var wrapped: Message { .leaderQuery(self) }
  var isPlausible: Bool { true }
  func write(to writer: inout some FieldWriter) {}
  init(from reader: inout WireReader) throws(WireError) {}
}

/// The reply to a ``LeaderQuery``.
public struct LeaderReply: Sendable, Hashable {
  /// The sender's term, and its leader as far as the sender knows.
  package var term: Term
  package var leader: NodeID?
}

extension LeaderReply: Announcement {
  static var kind: FrameKind { .leaderReply }
  var wrapped: Message { .leaderReply(self) }
  var isPlausible: Bool { term.isInRange }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.optionalNode(leader)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    leader = reader.optionalNode()
  }
}
