import CoreMetrics
import Raft
import RaftReplica
import RaftRuntime
import RaftWire

/// What a replica reports through swift-metrics: see `docs/library.md` for the table.
///
/// The node's own figures are read once a second, so that nothing is reported for a command while it is on its way. How long a
/// call took is recorded by the task that made it.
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
  /// How commands went.
  let submits: CallMetrics
  /// How questions went.
  let reads: CallMetrics

  /// Nil for a factory that forgets everything.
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
    submits = CallMetrics("submit", labels, factory)
    reads = CallMetrics("read", labels, factory)
  }

  /// Reports what a node did since it stood at some figures, until the task is cancelled, and then once more.
  func follow(_ node: RunningNode, since start: NodeFigures?) async {
    var last = start?.atStart
    while let figures = await node.figures() {
      report(figures, after: last ?? figures.atStart)
      last = figures
      if Task.isCancelled { return }
      try? await Task.sleep(for: ReplicaMetrics.interval)
    }
  }

  private func report(_ figures: NodeFigures, after last: NodeFigures) {
    let (status, before) = (figures.status, last.status)
    committed.increment(by: status.commitIndex - before.commitIndex)
    applied.increment(by: status.appliedIndex - before.appliedIndex)
    logBytes.increment(by: figures.logBytes - last.logBytes)
    leaderChanges.increment(by: figures.leaderChanges - last.leaderChanges)
    isLeader.record(status.part == .leader ? 1 : 0)
    // None but a leader knows the members' logs.
    behind.record(status.members.map { status.lastIndex - $0.match }.max() ?? 0)
    logEntries.record(status.lastIndex.rawValue + 1 - min(status.firstIndex.rawValue, status.lastIndex.rawValue + 1))
    entriesForDisk.record(figures.entriesForDisk)
    bytesToSend.record(figures.bytesToSend)
    waitingCalls.record(figures.waitingCalls)
  }
}

/// How calls of one kind went.
struct CallMetrics: Sendable {
  private let time: Timer
  private let failures: Counter

  init(_ call: String, _ labels: [(String, String)], _ factory: any MetricsFactory) {
    time = Timer(label: "raft_\(call)_seconds", dimensions: labels, factory: factory)
    failures = Counter(label: "raft_\(call)_failures_total", dimensions: labels, factory: factory)
  }

  /// Does a call, and notes how long it took, or that it failed.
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

extension NodeFigures {
  /// What they were when the node began, as far as that is known.
  fileprivate var atStart: NodeFigures {
    var start = self
    (start.logBytes, start.leaderChanges) = (0, 0)
    return start
  }
}
