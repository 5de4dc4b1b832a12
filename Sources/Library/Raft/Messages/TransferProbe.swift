/// Tests the route of one vote before a leadership transfer. It travels from the leader to the target, on to the elector, and
/// back the same way. A node that could not campaign or vote does not forward it.
public struct TransferProbe: Sendable, Hashable {
  /// The leader's term, and its round when the check began.
  package var term: Term
  package var round: Round
  package var target: NodeID
  package var elector: NodeID
}

extension TransferProbe: Announcement {
  static var kind: FrameKind { .transferProbe }
  var wrapped: Message { .transferProbe(self) }
  var isPlausible: Bool { term.isInRange && target <= .largest && elector <= .largest }

  func write(to writer: inout some FieldWriter) {
    writer.term(term)
    writer.round(round)
    writer.node(target)
    writer.node(elector)
  }

  init(from reader: inout WireReader) throws(WireError) {
    term = reader.term()
    round = reader.round()
    target = reader.node()
    elector = reader.node()
  }
}
