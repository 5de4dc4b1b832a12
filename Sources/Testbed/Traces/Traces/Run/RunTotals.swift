import Raft

/// Totals over a run's rows, for comparing runs.
package struct RunTotals: Hashable, Sendable {
  /// Rows of `outages.csv`.
  package private(set) var outages = 0
  /// The number of revoked instances.
  package private(set) var revocations = 0
  /// The total cost, including data transfer, in billionths of a US dollar.
  package private(set) var cost: Int64 = 0
  /// The instances on which a new node started, without those that served from time zero.
  package private(set) var newNodes: [InstanceRow] = []
  private var leaderBytes: Int64 = 0
  private var leaderTime = TimeSpan.zero

  /// What leaders sent per second of leadership under the measured load, in bytes; nil when there was none.
  package var leaderEgress: Rate? { Rate(leaderBytes, in: leaderTime) }

  /// Counts rows; the ends of the warm-up and of the load are in simulated time.
  mutating func add(_ rows: TraceRows, warmup: Instant, loadEnd: Instant) {
    outages += rows.outages.count
    revocations += rows.revocations.count
    newNodes += rows.instances.filter { $0.started != nil && $0.ready != .zero }
    for row in rows.cost { cost += row.cost }
    for row in rows.traffic where row.role == .leader && row.start >= warmup && row.start < loadEnd {
      // What a window has after the load's end answers that load, so its bytes count and its idle time does not.
      leaderBytes += Int64(row.counters.bytesOut * row.weight)
      leaderTime = leaderTime + Fixed.span(from: row.start, to: min(row.end, loadEnd)) * Int64(row.weight)
    }
  }
}
