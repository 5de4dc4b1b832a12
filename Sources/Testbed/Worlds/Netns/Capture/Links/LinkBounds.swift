import Raft

/// How far links may deviate from their models before a run is invalid.
package struct LinkBounds: Hashable, Sendable {
  /// The maximum delay error at the median.
  package var p50: TimeSpan
  /// The maximum delay error at the 99th percentile.
  package var p99: TimeSpan

  /// The defaults suit a busy machine.
  package init(p50: TimeSpan = .microseconds(40), p99: TimeSpan = .microseconds(400)) {
    self.p50 = p50
    self.p99 = p99
  }
}
