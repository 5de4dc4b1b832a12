import Raft
import RaftTraces
import RaftVerification

/// How far a run has come.
package struct RunProgress: Sendable {
  /// How much of the run has passed, on its own clock.
  package var done: TimeSpan
  /// How long the run is, on its own clock.
  package var total: TimeSpan
  /// Events that took place.
  package var events: UInt64
  /// Before a run of real processes: how many of the keys that are to exist at its start do; nil once it began.
  package var keys: (present: Int, total: Int)?

  /// Tells how far a run has come.
  package init(done: TimeSpan, total: TimeSpan, events: UInt64, keys: (present: Int, total: Int)? = nil) {
    self.done = done
    self.total = total
    self.events = events
    self.keys = keys
  }
}

/// What a run came to.
package struct RunOutcome: Sendable {
  /// Where its traces are.
  package var directory: String
  /// The figures for the table at the end.
  package var summary: Summary
  /// What else its traces come to.
  package var totals: RunTotals
  /// What the checks found.
  package var report: CheckReport
  /// The names of sites and nodes.
  package var names: NameTable
  /// Events that took place.
  package var events: UInt64
  /// Whether the run went on to its end.
  package var isComplete: Bool
  /// Faults that were due, and how many of them could be injected.
  package var faults: (due: Int, injected: Int)
  /// What makes the figures say less than they seem to, a sentence each.
  package var remarks: [String]

  /// Sums up a run.
  package init(
    directory: String, summary: Summary, totals: RunTotals, report: CheckReport, names: NameTable, events: UInt64,
    isComplete: Bool, faults: (due: Int, injected: Int), remarks: [String] = []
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
  /// The version.
  package static let current = "0.4.0"
}
