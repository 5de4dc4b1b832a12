import Raft

/// A run's results, for the table printed at its end. Only operations whose intended start is after the warm-up count.
///
/// Times are on the run's clock. In a sampled run, counts, durations and percentiles are weighted estimates.
package struct Summary: Hashable, Sendable {
  /// Operations of a site and a kind, `all` included.
  package struct Line: Hashable, Sendable {
    /// The clients' site, or `all`.
    package var site: String
    /// The kind of operation, or `all`.
    package var operation: String
    /// Operations that succeeded.
    package var ok: Int
    /// Operations that certainly took no effect.
    package var failed: Int
    /// Operations whose effect is unknown.
    package var unknown: Int
    /// Operations that succeeded within the SLO.
    package var good: Int
    /// Latencies of successful operations; nil if there were none.
    package var latencies: LatencyWindowRow.Percentiles?
    /// The failed operations that the load generator never sent; nil in formats before 4.
    package var shed: Int?
    /// How many simulated operations the successful ones are; nil unless they are weighted, and in formats before 5.
    package var samples: Int?

    /// Operations offered.
    package var offered: Int { ok + failed + unknown }
  }

  /// A voter that never caught up with its group's commit index.
  package struct Straggler: Hashable, Sendable {
    package var node: String
    /// The last entry that it applied.
    package var applied: LogIndex
    /// The last entry that its group committed.
    package var committed: LogIndex
  }

  /// The time after the warm-up in which some group had an outage.
  package struct Unavailability: Hashable, Sendable {
    package var reads: TimeSpan
    package var writes: TimeSpan
    /// Of reads or writes.
    package var any: TimeSpan
  }

  /// Availability as the clients of one site saw it.
  package struct Site: Hashable, Sendable {
    package var name: String
    package var unavailable: Unavailability
    /// The part in which the group served other sites, in stretches too long to be the aftermath of its own outage.
    package var alone: TimeSpan
  }

  /// The fault tolerance of the group that has the least, between the warm-up and the end of the load.
  package struct Tolerance: Hashable, Sendable {
    package var lowest: Int
    package var final: Int
    /// The time in which no further voter could fail.
    package var noSpare: TimeSpan
    /// The part of that time in which too many had failed already.
    package var noQuorum: TimeSpan
    package var endsWithoutQuorum = false
  }

  /// The end of the warm-up.
  package var start: Instant
  /// The end of the load; operations in flight then end later.
  package var loadEnd: Instant
  /// The end of the run.
  package var end: Instant
  /// One line per site and kind: sites in their order and then `all`, kinds in their order and then `all`.
  package var lines: [Line]
  /// Elections won in the whole run, the first one of each group included.
  package var elections: Int
  /// Time without a leader after the warm-up, added up over groups, until the run's end.
  package var leaderless: TimeSpan
  /// Time after the warm-up in which reads of some group had an outage.
  package var readsUnavailable: TimeSpan
  /// Time after the warm-up in which writes of some group had an outage.
  package var writesUnavailable: TimeSpan
  /// Time after the warm-up in which reads or writes of some group had an outage.
  package var unavailable: TimeSpan
  /// Operations that took longer than the recorder's horizon and are counted in a later availability window.
  package var late: Int
  /// Whether any read of the run found a value.
  package var readsFoundValues: Bool
  /// Voters that are running at the end of the run, and have not caught up since they joined or recovered.
  package var stragglers: [Straggler]
  /// Nil unless the run is sampled.
  package var sampling: Sampling?
  /// Nil unless operations are weighted.
  package var weights: Weights?
  /// Empty in formats before 6.
  package var sites: [Site] = []
  /// Nil in formats before 6, and if no leader was elected in time.
  package var tolerance: Tolerance?

  /// How many operations a simulated one stands for, and the bound on the latency error that this adds.
  package struct Weights: Hashable, Sendable {
    package var read: Int
    package var write: Int
    package var resolution: TimeSpan

    package init(read: Int, write: Int, resolution: TimeSpan) {
      (self.read, self.write, self.resolution) = (read, write, resolution)
    }
  }

  /// The simulated time and the error estimates of a sampled run.
  package struct Sampling: Hashable, Sendable {
    /// How much of the run was simulated.
    package var simulated: TimeSpan
    /// In millionths of each metric's unit; a metric with too few operations has none.
    package var standardErrors: [EstimatedMetric: Int64] = [:]
    /// The 95 % intervals for the full run's values, in millionths too; empty in formats before 4.
    package var intervals: [EstimatedMetric: ClosedRange<Int64>] = [:]

    mutating func add(_ estimate: Estimate, of metric: EstimatedMetric) {
      func millionths(_ value: Double, _ rule: FloatingPointRoundingRule) -> Int64 {
        Int64(min(value * 1e6, 9e18).rounded(rule))
      }
      standardErrors[metric] = millionths(estimate.standardError, .up)
      intervals[metric] =
        millionths(estimate.interval.lowerBound, .down)...millionths(estimate.interval.upperBound, .up)
    }

    package func interval(of metric: EstimatedMetric) -> ClosedRange<Double>? {
      intervals[metric].map { Double($0.lowerBound) / 1e6...Double($0.upperBound) / 1e6 }
    }

    package func standardError(of metric: EstimatedMetric) -> Double? {
      standardErrors[metric].map { Double($0) / 1e6 }
    }
  }

  /// The share of all operations that succeeded within the SLO.
  package var withinSLO: Ratio? { total.flatMap { Ratio(Int64($0.good), of: Int64($0.offered)) } }

  /// The line of all operations.
  package var total: Line? { lines.last }

  /// How long the load lasted after the warm-up: the time by which goodput is divided.
  package var measured: TimeSpan { max(loadEnd - start, .zero) }

  /// A line's operations per second that succeeded within the SLO; nil if no time was measured.
  package func goodput(of line: Line) -> Rate? { Rate(Int64(line.good), in: measured) }
}
