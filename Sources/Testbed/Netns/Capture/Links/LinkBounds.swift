import Raft

/// How far links may be from their models before a run counts for nothing.
package struct LinkBounds: Hashable, Sendable {
  /// The most that the median of the delay may be off.
  package var p50: TimeSpan
  /// The most that its 99th percentile may be off.
  package var p99: TimeSpan

  /// Makes bounds; the defaults suit a busy machine.
  package init(p50: TimeSpan = .microseconds(40), p99: TimeSpan = .microseconds(400)) {
    self.p50 = p50
    self.p99 = p99
  }
}
