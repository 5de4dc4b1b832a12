import Raft

/// A frame that was seen on the wire.
package struct WireRow: TraceRow {
  /// When its last byte left the sender's host.
  package var sent: Instant
  /// When its last byte reached the receiver's host; none when it never did or that was not captured.
  package var arrived: Instant?
  /// The host that sent it.
  package var from: String
  /// The host that it was sent to.
  package var to: String
  /// The Raft group that it concerns; none when it concerns the connection.
  package var group: String?
  /// The type of frame, such as `append-entries`.
  package var message: String
  /// The sender's term.
  package var term: Term?
  /// The leader's round.
  package var round: Round?
  /// The first entry that it carries.
  package var first: LogIndex?
  /// The last entry that it carries, or answers for.
  package var last: LogIndex?
  /// The commit index that it tells.
  package var commit: LogIndex?
  /// Its length, header included.
  package var bytes: Int

  /// Makes a row.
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

  /// The columns of `wire.csv`.
  package static let schema = TraceSchema(
    file: .wire, row: "a captured frame",
    notes: "Written by `eraft capture messages`. Rows are in the order in which frames became complete.",
    columns: [
      Column("sent_s", .seconds, "when the last byte of the frame first left the sender's host"),
      Column(
        "arrived_s", .seconds, optional: true,
        "when the last byte of the frame first reached the receiver's host; empty if no arrival was captured"),
      Column("from", .text, "the sending host"),
      Column("to", .text, "the receiving host"),
      Column("group", .text, optional: true, "the Raft group; empty for connection-level frames"),
      Column("message", .text, "the frame type"),
      Column("term", .count, optional: true, "the term in the frame"),
      Column("round", .count, optional: true, "the round in the frame"),
      Column("first_index", .count, optional: true, "the first entry that it carries"),
      Column("last_index", .count, optional: true, "the last entry that it carries or acknowledges"),
      Column("commit", .count, optional: true, "the commit index in the frame"),
      Column("bytes", .count, "the length of the frame, its header included"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.seconds(sent)
    row.seconds(arrived)
    row.text(from)
    row.text(to)
    row.text(group)
    row.text(message)
    row.count(term?.rawValue)
    row.count(round?.rawValue)
    row.count(first?.rawValue)
    row.count(last?.rawValue)
    row.count(commit?.rawValue)
    row.count(bytes)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    sent = try row.instant()
    arrived = try row.optionalInstant()
    from = try row.text()
    to = try row.text()
    group = try row.optionalText()
    message = try row.text()
    term = try row.optionalUnsigned().map { Term($0) }
    round = try row.optionalUnsigned().map { Round($0) }
    first = try row.optionalUnsigned().map { LogIndex($0) }
    last = try row.optionalUnsigned().map { LogIndex($0) }
    commit = try row.optionalUnsigned().map { LogIndex($0) }
    bytes = try row.count()
  }
}
