import Raft

/// A time for which a member's instance was stopped, on the run's clock.
package struct StopRow: TraceRow {
  /// What ended a stop.
  package enum Outcome: String, Hashable, Sendable, WordField {
    case launched
    case released
    case endOfRun = "end-of-run"
  }

  package var instance = 0
  package var node = ""
  package var site = ""
  package var start = Instant.zero
  package var end = Instant.zero
  package var outcome = Outcome.endOfRun
  package var started: Instant?

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .stops, row: "a time for which a revoked member's instance was stopped",
    notes: """
      Only a run whose instances can stop has this file. Rows are in order of `start_s`, and each also has a row in \
      `revocations.csv`. The bill has a row for each time that the instance ran, and one for its disk. Since format 6.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("instance", &instance, "the instance ID, which a stop does not change")
    column("node", &node, "its node")
    column("site", &site, "its site")
    column("start_s", &start, .runClock, "when it was stopped")
    column("end_s", &end, .runClock, "when the stop ended")
    column("outcome", &outcome, "what ended it; after `launched` the instance is billed again")
    column("started_s", &started, .runClock, "when it had booted, and its node began to load its state; else empty")
  }
}
