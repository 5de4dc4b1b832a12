import Raft
import RaftKeyValue
import RaftReplica
import RaftWorkload

/// A client operation.
package struct LatencyRow: TraceRow {
  /// When it was meant to start.
  package var intended: Instant
  /// When its first command was sent.
  package var started: Instant
  /// The client's site.
  package var site: String
  /// The client.
  package var client: ClientID
  /// The kind of operation.
  package var operation: OperationKind
  /// How fresh a read had to be; nil for writes.
  package var consistency: ReadConsistency?
  /// The group that owns the key; of a scan, the first one.
  package var group: String
  /// The server that answered last.
  package var server: String?
  /// The role in which it answered.
  package var role: NodeRole?
  /// From the intended start to the end.
  package var latency: TimeSpan
  /// 1, and one more for each time that a command of it was sent again; 0 when nothing was ever sent.
  package var attempts: Int
  /// How it ended.
  package var outcome: OutcomeWord
  /// How many such rows this one stands for; more than 1 in the steady windows of a sampled run.
  package var weight = 1

  /// Makes a row.
  package init(
    intended: Instant, started: Instant, site: String, client: ClientID, operation: OperationKind,
    consistency: ReadConsistency?, group: String, server: String?, role: NodeRole?, latency: TimeSpan, attempts: Int,
    outcome: OutcomeWord
  ) {
    self.intended = intended
    self.started = started
    self.site = site
    self.client = client
    self.operation = operation
    self.consistency = consistency
    self.group = group
    self.server = server
    self.role = role
    self.latency = latency
    self.attempts = attempts
    self.outcome = outcome
  }

  /// The columns of `latency.csv`.
  package static let schema = TraceSchema(
    file: .latency, row: "a client operation",
    notes: "Rows are in completion order. Depending on `record.latency`, the file holds a sample or is absent.",
    columns: [
      Column("intended_s", .seconds, "the scheduled start, from which latency is measured"),
      Column("started_s", .seconds, "when its first command was sent"),
      Column("site", .text, "the client's site"),
      Column("client", .count, "the client ID"),
      Column("operation", .word(OperationKind.self), "the operation type"),
      Column("consistency", .word(ReadConsistency.self), optional: true, "the consistency of a read; empty for writes"),
      Column("group", .text, "the Raft group that owns the key, or the first key of a scan"),
      Column("server", .text, optional: true, "the last node that responded"),
      Column("role", .word(NodeRole.self), optional: true, "that node's role when it responded"),
      Column("latency_ms", .milliseconds, "from the intended start to the end (no coordinated omission)"),
      Column(
        "attempts", .count, "1 plus the number of retries of its commands; 0 if nothing was sent"),
      Column("outcome", .word(OutcomeWord.self), "the outcome as known to the client"),
      .weight(at: "intended_s"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.seconds(intended)
    row.seconds(started)
    row.text(site)
    row.count(client.rawValue)
    row.word(operation)
    row.word(consistency)
    row.text(group)
    row.text(server)
    row.word(role)
    row.milliseconds(latency)
    row.count(attempts)
    row.word(outcome)
    row.count(weight)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    intended = try row.instant()
    started = try row.instant()
    site = try row.text()
    client = ClientID(try row.unsigned())
    operation = try row.word()
    consistency = try row.optionalWord()
    group = try row.text()
    server = try row.optionalText()
    role = try row.optionalWord()
    latency = try row.milliseconds()
    attempts = try row.count()
    outcome = try row.word()
    weight = try row.optionalCount() ?? 1
  }
}
