import Raft

/// A steady window of a sampled run and the span that is skipped after it, on the run's clock.
package struct SegmentRow: TraceRow {
  package var start: Instant
  package var end: Instant
  /// How many times its own length the window stands for.
  package var weight: Int

  /// When the simulation resumes.
  package var resume: Instant { start + (end - start) * Int64(weight) }

  package init(start: Instant, end: Instant, weight: Int) {
    self.start = start
    self.end = end
    self.weight = weight
  }

  /// The columns of `segments.csv`.
  package static let schema = TraceSchema(
    file: .segments, row: "a steady window of a sampled run, and the span that is skipped after it",
    notes: "Rows are in time order. Only sampled runs have this file. All other time is simulated, with weight 1.",
    columns: [
      Column("start_s", .seconds, "the start of the window"),
      Column("end_s", .seconds, "its end, and the start of the skipped span"),
      Column("resume_s", .seconds, "the end of the skipped span"),
      Column("weight", .count, "(`resume_s` - `start_s`) / (`end_s` - `start_s`)"),
    ])

  package func encode(into row: inout RowEncoder) {
    row.runSeconds(start)
    row.runSeconds(end)
    row.runSeconds(resume)
    row.count(weight)
  }

  package init(from row: inout RowDecoder) throws(TraceError) {
    start = try row.instant()
    end = try row.instant()
    let resume = try row.instant()
    weight = try row.count()
    guard Int128((end - start).nanoseconds) * Int128(weight) == Int128((resume - start).nanoseconds) else {
      throw row.mistake("(resume_s - start_s) / (end_s - start_s)")
    }
  }
}

extension Column {
  /// The last column of the files whose rows may stand for more than was simulated.
  static func weight(at column: String) -> Column {
    Column("weight", .count, added: true, "the number of rows that this one represents: the weight at `\(column)`")
  }
}
