import Raft

/// A steady window of a sampled run and the span that is skipped after it, on the run's clock.
package struct SegmentRow: TraceRow {
  package var start = Instant.zero
  package var end = Instant.zero
  package var weight = 0

  /// When the simulation resumes.
  package var resume: Instant { start + (end - start) * Int64(weight) }

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .segments, row: "a steady window of a sampled run, and the span that is skipped after it",
    notes: "Rows are in time order. Only sampled runs have this file. All other time is simulated, with weight 1.")

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    var resume = self.resume
    column("start_s", &start, .runClock, "the start of the window")
    column("end_s", &end, .runClock, "its end, and the start of the skipped span")
    column("resume_s", &resume, .runClock, "the end of the skipped span")
    column("weight", &weight, "(`resume_s` - `start_s`) / (`end_s` - `start_s`)")
    column.require("(resume_s - start_s) / (end_s - start_s)") { _ in
      Int128((end - start).nanoseconds) * Int128(weight) == Int128((resume - start).nanoseconds)
    }
  }
}
