import Raft
import RaftKeyValue
import RaftWorkload

/// A client operation.
package struct LatencyRow: TraceRow {
  package var intended = Instant.zero
  package var started = Instant.zero
  package var site = ""
  package var client = ClientID(0)
  package var operation = OperationKind.read
  package var consistency: ReadConsistency?
  package var group = ""
  package var server: String?
  package var role: NodeRole?
  package var latency = TimeSpan.zero
  package var attempts = 0
  package var outcome = OutcomeWord.unknown
  package var weight = 1

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .latency, row: "a client operation",
    notes: "Rows are in completion order. Depending on `record.latency`, the file holds a sample or is absent.")

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("intended_s", &intended, .simulated, "the scheduled start, from which latency is measured")
    column("started_s", &started, .simulated, "when its first command was sent")
    column("site", &site, "the client's site")
    column("client", &client, "the client ID")
    column("operation", &operation, "the operation type")
    column("consistency", &consistency, "the consistency of a read; empty for writes")
    column("group", &group, "the Raft group that owns the key, or the first key of a scan")
    column("server", &server, "the last node that responded")
    column("role", &role, "that node's role when it responded")
    column("latency_ms", &latency, .milliseconds, "from the intended start to the end (no coordinated omission)")
    column("attempts", &attempts, "1 plus the number of retries of its commands; 0 if nothing was sent")
    column("outcome", &outcome, "the outcome as known to the client")
    column(
      "weight", &weight, added: true,
      "the number of operations that it stands for: its own weight times that at `intended_s`")
  }
}
