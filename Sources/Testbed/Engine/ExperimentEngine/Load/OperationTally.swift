import Raft
import RaftExperiment
import RaftPolicies
import RaftTraces
import RaftWorkload

/// The outcomes and latencies of some operations. Counts are fractions where a steady window is extrapolated.
struct OperationTally {
  /// The histogram's fixed-point scale: counts per operation.
  static let parts = 1_024

  /// How many operations were simulated.
  private(set) var records = 0.0
  private(set) var offered = 0.0
  private(set) var ok = 0.0
  private(set) var good = 0.0
  private(set) var latencies = LatencyHistogram()

  init() {}

  /// Operations that succeeded within the SLO, with unknown latencies.
  init(successes: Double) { (offered, ok, good) = (successes, successes, successes) }

  mutating func record(_ operation: OperationRecord, objectives: SLOSpec) {
    records += 1
    offered += Double(operation.weight)
    guard operation.outcome == .ok else { return }
    let latency = operation.ended.inMicroseconds - operation.intended.inMicroseconds
    let objective = operation.kind.isRead ? objectives.read : objectives.write
    ok += Double(operation.weight)
    if latency <= objective ?? latency { good += Double(operation.weight) }
    latencies.add(latency, weight: operation.weight * Self.parts)
  }

  mutating func add(_ other: OperationTally, times factor: Double = 1) {
    records += other.records
    offered += other.offered * factor
    ok += other.ok * factor
    good += other.good * factor
    latencies.merge(other.latencies, times: factor)
  }

  mutating func removeAll() {
    (records, offered, ok, good) = (0, 0, 0, 0)
    latencies.removeAll()
  }

  func observation(over span: TimeSpan) -> OperationObservation {
    let seconds = max(span.seconds, 1e-9)
    return OperationObservation(
      offeredPerSecond: offered / seconds, okPerSecond: ok / seconds, failedPerSecond: (offered - ok) / seconds,
      goodputPerSecond: good / seconds, median: latencies.percentile(perMille: 500),
      p95: latencies.percentile(perMille: 950))
  }
}

/// Separate tallies of reads and writes.
struct ReadWriteTally {
  var reads = OperationTally()
  var writes = OperationTally()

  var offered: Double { reads.offered + writes.offered }

  mutating func record(_ operation: OperationRecord, objectives: SLOSpec) {
    if operation.kind.isRead {
      reads.record(operation, objectives: objectives)
    } else {
      writes.record(operation, objectives: objectives)
    }
  }

  mutating func add(_ other: ReadWriteTally, times factor: Double = 1) {
    reads.add(other.reads, times: factor)
    writes.add(other.writes, times: factor)
  }

  mutating func removeAll() {
    reads.removeAll()
    writes.removeAll()
  }
}
