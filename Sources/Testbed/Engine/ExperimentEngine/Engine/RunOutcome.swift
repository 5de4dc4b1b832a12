import Raft
import RaftTraces
import RaftVerification

/// A progress report of a run.
package struct RunProgress: Sendable {
  /// How much of the run has passed, on its own clock.
  package var done: TimeSpan
  /// How long the run is, on its own clock.
  package var total: TimeSpan
  /// The number of events processed.
  package var events: UInt64
  /// The progress of key preloading before a run of real processes; nil once the run has begun.
  package var keys: (present: Int, total: Int)?
  /// Likewise, the progress of the wait for the first remote machines.
  package var machines: (ready: Int, total: Int)?

  package init(done: TimeSpan, total: TimeSpan, events: UInt64, keys: (present: Int, total: Int)? = nil) {
    self.done = done
    self.total = total
    self.events = events
    self.keys = keys
  }
}

/// The result of a run.
package struct RunOutcome: Sendable {
  /// The run directory.
  package var directory: String
  /// The metrics for the final summary table.
  package var summary: Summary
  /// Further totals from the traces.
  package var totals: RunTotals
  /// The results of the correctness checks.
  package var report: CheckReport
  /// The names of sites and nodes.
  package var names: NameTable
  /// The number of events processed.
  package var events: UInt64
  /// Whether the run reached its end.
  package var isComplete: Bool
  /// Faults that were due, and how many of them could be injected.
  package var faults: (due: Int, injected: Int)
  /// Most serious first.
  package var remarks: [Remark]

  package var verdict: Verdict { report.verdict(isComplete: isComplete) }

  package init(
    directory: String, summary: Summary, totals: RunTotals, report: CheckReport, names: NameTable, events: UInt64,
    isComplete: Bool, faults: (due: Int, injected: Int), remarks: [Remark] = []
  ) {
    self.directory = directory
    self.summary = summary
    self.totals = totals
    self.report = report
    self.names = names
    self.events = events
    self.isComplete = isComplete
    self.faults = faults
    self.remarks = remarks
  }
}

/// The version of this program, written to manifests.
package enum Version {
  package static let current = "0.7.0"
}
