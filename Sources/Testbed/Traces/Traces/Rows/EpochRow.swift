import Raft

/// An epoch, with its load, node counts, cost and policy actions.
package struct EpochRow: TraceRow {
  package var epoch = 0
  package var start = Instant.zero
  package var end = Instant.zero
  package var sampledStart = Instant.zero
  package var sampledEnd = Instant.zero
  package var operations = Operations()
  package var counts = MembershipRow.Counts(voters: 0)
  package var revocations = 0
  /// In billionths of a US dollar.
  package var cost: Int64 = 0
  /// Whether the run is billed; otherwise `cost` is unknown and its field is empty.
  package var isBilled = true
  package var actions = Actions()

  /// Operations of an epoch.
  package struct Operations: Hashable, Sendable {
    package var offered: Int
    package var ok: Int
    package var good: Int
    package var readP95: TimeSpan?
    package var writeP95: TimeSpan?
    package var readP50: TimeSpan?
    package var writeP50: TimeSpan?

    package init() { (offered, ok, good) = (0, 0, 0) }
  }

  /// The actions that a policy requested in an epoch.
  package struct Actions: Hashable, Sendable {
    package var done: Int
    package var skipped: Int
    package var note: String?

    package init() { (done, skipped) = (0, 0) }
  }

  package init(
    epoch: Int, start: Instant, end: Instant, sampledStart: Instant, sampledEnd: Instant, operations: Operations,
    counts: MembershipRow.Counts, revocations: Int, cost: Int64, actions: Actions
  ) {
    self.epoch = epoch
    self.start = start
    self.end = end
    self.sampledStart = sampledStart
    self.sampledEnd = sampledEnd
    self.operations = operations
    self.counts = counts
    self.revocations = revocations
    self.cost = cost
    self.actions = actions
  }

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .epochs, row: "an epoch, with its load, node counts, cost and policy actions",
    notes:
      "Rows are in time order. In a sampled run, the operations of a steady window are spread over the epochs that it stands for."
  )

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("epoch", &epoch, "the epoch's number, from 0")
    column("start_s", &start, .runClock, "its start")
    column("end_s", &end, .runClock, "its end")
    column(
      "sampled_from_s", &sampledStart, .runClock,
      "`start_s`; in formats 1 and 2, the start of the part that was simulated")
    column("sampled_to_s", &sampledEnd, .runClock, "`end_s`; in formats 1 and 2, the end of that part")
    column("offered", &operations.offered, "operations that ended in the epoch")
    column("ok", &operations.ok, "operations that succeeded")
    column("good", &operations.good, "operations that succeeded within the SLO")
    column("read_p50_ms", &operations.readP50, .milliseconds, "the median latency of successful reads")
    column("read_p95_ms", &operations.readP95, .milliseconds, "their 95th percentile")
    column("write_p50_ms", &operations.writeP50, .milliseconds, "the median latency of successful writes")
    column("write_p95_ms", &operations.writeP95, .milliseconds, "their 95th percentile")
    column("voters", &counts.voters, "voters at its end")
    column("learners", &counts.learners, "learners at its end")
    column("secretaries", &counts.secretaries, "secretaries at its end")
    column("observers", &counts.observers, "observers at its end")
    column("revocations", &revocations, "instances revoked in the epoch")
    var billedCost = isBilled ? cost : nil
    column(
      "cost_usd", &billedCost, .nanoUSD,
      "the cost of the billed instance-seconds that began in the epoch; the last epoch also includes later ones; "
        + "empty with `costs: none`")
    (cost, isBilled) = (billedCost ?? 0, billedCost != nil)
    column(
      "actions_done", &actions.done,
      "actions requested at its end that completed, or were in progress when the run ended")
    column("actions_skipped", &actions.skipped, "actions requested at its end that were disallowed or rejected")
    column("note", &actions.note, "the reason for the first skipped action, or the policy's error")
  }
}
