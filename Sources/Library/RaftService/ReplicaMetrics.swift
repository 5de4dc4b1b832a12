import CoreMetrics
import Raft
import RaftReplica
import RaftRuntime
import RaftWire

/// What a replica reports through swift-metrics: see `docs/tutorials/library/state-machine.md` for the table.
///
/// The node's own metrics are sampled once a second, which keeps reporting off a command's path. The calling task
/// records each call's latency.
final class ReplicaMetrics: Sendable {
  static let interval = Duration.seconds(1)

  private let committed: Counter
  private let applied: Counter
  private let logBytes: Counter
  private let leaderChanges: Counter
  private let isLeader: Gauge
  private let behind: Gauge
  private let logEntries: Gauge
  private let entriesForDisk: Gauge
  private let bytesToSend: Gauge
  private let waitingCalls: Gauge
  private let leasedReads: Counter
  private let leaseHolders: Gauge
  /// The metrics of commands.
  let submits: CallMetrics
  /// The metrics of queries.
  let reads: CallMetrics

  /// Nil for a no-op factory.
  init?(_ factory: any MetricsFactory, _ configuration: ReplicaConfiguration) {
    if factory is NOOPMetricsHandler { return nil }
    let labels = [("group", configuration.group), ("node", "\(configuration.node.rawValue)")]
    func counter(_ name: String) -> Counter { Counter(label: name, dimensions: labels, factory: factory) }
    func gauge(_ name: String) -> Gauge { Gauge(label: name, dimensions: labels, factory: factory) }
    committed = counter("raft_committed_entries_total")
    applied = counter("raft_applied_entries_total")
    logBytes = counter("raft_log_bytes_total")
    leaderChanges = counter("raft_leader_changes_total")
    isLeader = gauge("raft_is_leader")
    behind = gauge("raft_behind_entries")
    logEntries = gauge("raft_log_entries")
    entriesForDisk = gauge("raft_disk_queue_entries")
    bytesToSend = gauge("raft_send_queue_bytes")
    waitingCalls = gauge("raft_waiting_calls")
    leasedReads = counter("raft_leased_reads_total")
    leaseHolders = gauge("raft_lease_holders")
    submits = CallMetrics("submit", labels, factory)
    reads = CallMetrics("read", labels, factory)
  }

  /// Periodically reports the changes since a baseline, until the task is cancelled, and then once more.
  func follow(_ node: RunningNode, since start: MetricsSample?) async {
    var last = start?.atStart
    while let sample = await node.sample() {
      report(sample, after: last ?? sample.atStart)
      last = sample
      if Task.isCancelled { return }
      try? await Task.sleep(for: ReplicaMetrics.interval)
    }
  }

  private func report(_ sample: MetricsSample, after last: MetricsSample) {
    let (status, before) = (sample.status, last.status)
    committed.increment(by: status.commitIndex - before.commitIndex)
    applied.increment(by: status.appliedIndex - before.appliedIndex)
    logBytes.increment(by: sample.logBytes - last.logBytes)
    leaderChanges.increment(by: sample.leaderChanges - last.leaderChanges)
    isLeader.record(status.part == .leader ? 1 : 0)
    // Only a leader knows the members' progress.
    behind.record(status.members.map { status.lastIndex - $0.match }.max() ?? 0)
    logEntries.record(status.lastIndex.rawValue + 1 - min(status.firstIndex.rawValue, status.lastIndex.rawValue + 1))
    entriesForDisk.record(sample.entriesForDisk)
    bytesToSend.record(sample.bytesToSend)
    waitingCalls.record(sample.waitingCalls)
    leasedReads.increment(by: sample.leasedReads - last.leasedReads)
    leaseHolders.record(sample.leaseHolders)
  }
}

/// The metrics of one kind of call.
struct CallMetrics: Sendable {
  private let time: Timer
  private let failures: Counter

  init(_ call: String, _ labels: [(String, String)], _ factory: any MetricsFactory) {
    time = Timer(label: "raft_\(call)_seconds", dimensions: labels, factory: factory)
    failures = Counter(label: "raft_\(call)_failures_total", dimensions: labels, factory: factory)
  }

  /// Makes a call, and records its latency or its failure.
  func measure<Result>(
    _ call: () async throws(ReplicaError) -> Result
  ) async throws(ReplicaError) -> Result {
    let began = ContinuousClock.now
    do throws(ReplicaError) {
      let result = try await call()
      time.recordNanoseconds(TimeSpan(ContinuousClock.now - began).nanoseconds)
      return result
    } catch {
      failures.increment()
      throw error
    }
  }
}

extension MetricsSample {
  /// The estimated values at node startup: this sample with the node's own counters set to zero.
  fileprivate var atStart: MetricsSample {
    var start = self
    (start.logBytes, start.leaderChanges, start.leasedReads) = (0, 0, 0)
    return start
  }
}
