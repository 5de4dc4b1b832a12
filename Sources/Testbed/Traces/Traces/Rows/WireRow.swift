import Raft

/// A frame that was seen on the wire.
package struct WireRow: TraceRow {
  package var sent = Instant.zero
  package var arrived: Instant?
  package var from = ""
  package var to = ""
  package var group: String?
  package var message = ""
  package var term: Term?
  package var round: Round?
  package var first: LogIndex?
  package var last: LogIndex?
  package var commit: LogIndex?
  package var bytes = 0

  package init(
    sent: Instant, arrived: Instant?, from: String, to: String, group: String?, message: String, term: Term? = nil,
    round: Round? = nil, first: LogIndex? = nil, last: LogIndex? = nil, commit: LogIndex? = nil, bytes: Int
  ) {
    self.sent = sent
    self.arrived = arrived
    self.from = from
    self.to = to
    self.group = group
    self.message = message
    self.term = term
    self.round = round
    self.first = first
    self.last = last
    self.commit = commit
    self.bytes = bytes
  }

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .wire, row: "a captured frame",
    notes: "Written by `eraft capture messages`. Rows are in the order in which frames became complete.")

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("sent_s", &sent, .simulated, "when the last byte of the frame first left the sender's host")
    column(
      "arrived_s", &arrived, .simulated,
      "when the last byte of the frame first reached the receiver's host; empty if no arrival was captured")
    column("from", &from, "the sending host")
    column("to", &to, "the receiving host")
    column("group", &group, "the Raft group; empty for connection-level frames")
    column("message", &message, "the frame type")
    column("term", &term, "the term in the frame")
    column("round", &round, "the round in the frame")
    column("first_index", &first, "the first entry that it carries")
    column("last_index", &last, "the last entry that it carries or acknowledges")
    column("commit", &commit, "the commit index in the frame")
    column("bytes", &bytes, "the length of the frame, its header included")
  }
}
