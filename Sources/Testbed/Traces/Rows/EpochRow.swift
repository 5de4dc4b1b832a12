import Raft

/// An epoch: what was offered and served, who was there, what it cost, and what the policy did.
package struct EpochRow: TraceRow {
  /// The epoch's number, from 0.
  package var epoch: Int
  /// When the epoch began.
  package var start: Instant
  /// When it ended.
  package var end: Instant
  /// The start of what was simulated of it, in simulated time.
  package var sampledStart: Instant
  /// The end of that part.
  package var sampledEnd: Instant
  /// Operations.
  package var operations: Operations
  /// Who was there at its end.
  package var counts: MembershipRow.Counts
  /// Instances that providers took back in it.
  package var revocations: Int
  /// What it cost, in billionths of a US dollar, data excluded.
  package var cost: Int64
  /// Whether the run has a bill; otherwise the cost is unknown, and its field empty.
  package var isBilled = true
  /// What the policy asked for.
  package var actions: Actions

  /// Operations of an epoch.
  package struct Operations: Hashable, Sendable {
    /// Offered.
    package var offered: Int
    /// Ended well.
    package var ok: Int
    /// Ended well and within the SLO.
    package var good: Int
    /// The 95th percentile of reads that ended well.
    package var readP95: TimeSpan?
    /// The 95th percentile of writes that ended well.
    package var writeP95: TimeSpan?
    /// The median of reads that ended well.
    package var readP50: TimeSpan?
    /// The median of writes that ended well.
    package var writeP50: TimeSpan?

    /// Nothing happened yet.
    package init() { (offered, ok, good) = (0, 0, 0) }
  }

  /// What a policy asked for in an epoch.
  package struct Actions: Hashable, Sendable {
    /// Done, or still under way at the end of the run.
    package var done: Int
    /// Not allowed, or refused.
    package var skipped: Int
    /// The first reason, or what went wrong inside the policy.
    package var note: String?

    /// Nothing was asked for.
    package init() { (done, skipped) = (0, 0) }
  }

  /// Makes a row.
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

  /// The columns of `epochs.csv`.
  package static let schema = TraceSchema(
    file: .epochs, row: "an epoch, with its load, node counts, cost and policy actions",
    notes: """
      Rows are in time order. In a sampled run, counts and percentiles are weighted estimates.
      """,
    columns: [
      Column("epoch", .count, "the epoch's number, from 0"),
      Column("start_s", .seconds, "its start"),
      Column("end_s", .seconds, "its end"),
      Column("sampled_from_s", .seconds, "`start_s`; in formats 1 and 2, the start of the part that was simulated"),
      Column("sampled_to_s", .seconds, "`end_s`; in formats 1 and 2, the end of that part"),
      Column("offered", .count, "operations that ended in the epoch"),
      Column("ok", .count, "operations that succeeded"),
      Column("good", .count, "operations that succeeded within the SLO"),
      Column("read_p50_ms", .milliseconds, optional: true, "the median latency of successful reads"),
      Column("read_p95_ms", .milliseconds, optional: true, "their 95th percentile"),
      Column("write_p50_ms", .milliseconds, optional: true, "the median latency of successful writes"),
      Column("write_p95_ms", .milliseconds, optional: true, "their 95th percentile"),
      Column("voters", .count, "voters at its end"),
      Column("learners", .count, "learners at its end"),
      Column("secretaries", .count, "secretaries at its end"),
      Column("observers", .count, "observers at its end"),
      Column("revocations", .count, "instances revoked in the epoch"),
      Column(
        "cost_usd", .usd, optional: true,
        "the cost of the billed instance-seconds that began in the epoch; the last epoch also includes later ones; "
          + "empty with `costs: none`"),
      Column(
        "actions_done", .count, "actions requested at its end that completed, or were in progress when the run ended"),
      Column("actions_skipped", .count, "actions requested at its end that were disallowed or rejected"),
      Column("note", .text, optional: true, "the reason for the first skipped action, or the policy's error"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.count(epoch)
    row.runSeconds(start)
    row.runSeconds(end)
    row.runSeconds(sampledStart)
    row.runSeconds(sampledEnd)
    row.count(operations.offered)
    row.count(operations.ok)
    row.count(operations.good)
    row.milliseconds(operations.readP50)
    row.milliseconds(operations.readP95)
    row.milliseconds(operations.writeP50)
    row.milliseconds(operations.writeP95)
    row.count(counts.voters)
    row.count(counts.learners)
    row.count(counts.secretaries)
    row.count(counts.observers)
    row.count(revocations)
    if isBilled { row.usd(cost) } else { row.none() }
    row.count(actions.done)
    row.count(actions.skipped)
    row.text(actions.note)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    epoch = try row.count()
    start = try row.instant()
    end = try row.instant()
    sampledStart = try row.instant()
    sampledEnd = try row.instant()
    operations = Operations()
    operations.offered = try row.count()
    operations.ok = try row.count()
    operations.good = try row.count()
    operations.readP50 = try row.optionalMilliseconds()
    operations.readP95 = try row.optionalMilliseconds()
    operations.writeP50 = try row.optionalMilliseconds()
    operations.writeP95 = try row.optionalMilliseconds()
    counts = MembershipRow.Counts(
      voters: try row.count(), learners: try row.count(), secretaries: try row.count(), observers: try row.count())
    revocations = try row.count()
    let billed = try row.optionalUSD()
    (cost, isBilled) = (billed ?? 0, billed != nil)
    actions = Actions()
    actions.done = try row.count()
    actions.skipped = try row.count()
    actions.note = try row.optionalText()
  }
}
