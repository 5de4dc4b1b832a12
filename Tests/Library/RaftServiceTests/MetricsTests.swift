import CoreMetrics
import Raft
import Synchronization
import Testing

@testable import RaftService

/// Records reported values by metric name and labels.
private final class RememberedMetrics: MetricsFactory {
  final class Metric: CounterHandler, RecorderHandler, TimerHandler {
    let values = Mutex<[Int64]>([])

    func note(_ value: Int64) { values.withLock { $0.append(value) } }
    func increment(by amount: Int64) { note(amount) }
    func reset() { values.withLock { $0 = [] } }
    func record(_ value: Int64) { note(value) }
    func record(_ value: Double) { note(Int64(value)) }
    func recordNanoseconds(_ duration: Int64) { note(duration) }
  }

  private let metrics = Mutex<[String: Metric]>([:])

  private func make(_ label: String, _ dimensions: [(String, String)]) -> Metric {
    let metric = Metric()
    metrics.withLock { $0["\(label) \(dimensions.map { "\($0)=\($1)" }.joined(separator: ","))"] = metric }
    return metric
  }
  func makeCounter(label: String, dimensions: [(String, String)]) -> any CounterHandler { make(label, dimensions) }
  func makeRecorder(
    label: String, dimensions: [(String, String)], aggregate: Bool
  ) -> any RecorderHandler { make(label, dimensions) }
  func makeTimer(label: String, dimensions: [(String, String)]) -> any TimerHandler { make(label, dimensions) }
  func destroyCounter(_ handler: any CounterHandler) {}
  func destroyRecorder(_ handler: any RecorderHandler) {}
  func destroyTimer(_ handler: any TimerHandler) {}

  var names: [String] { metrics.withLock { $0.keys.sorted() } }

  func values(_ name: String, group: String) -> [Int64] {
    metrics.withLock { $0["\(name) group=\(group),node=1"]?.values.withLock { $0 } ?? [] }
  }
}

@Suite("Replica metrics", .serialized, .timeLimit(.minutes(2)))
struct MetricsTests {
  @Test("Counts, queue lengths and call latencies reach the application's metrics backend")
  func figures() async throws {
    let metrics = RememberedMetrics()
    let group = try TestReplicas(1, metrics: metrics)
    let name = group[1].configuration.group
    for number in 0..<20 { _ = try await group[1].submit("note \(number)", within: .seconds(60)) }
    _ = try await group[1].read(0, within: .seconds(60))
    await #expect(throws: ReplicaError.self) { try await group[1].read(0, within: .zero) }
    await group.stop(1)
    func sum(_ metric: String) -> Int64 { metrics.values(metric, group: name).reduce(0, +) }
    #expect(sum("raft_committed_entries_total") >= 20)
    #expect(sum("raft_applied_entries_total") == sum("raft_committed_entries_total"))
    #expect(sum("raft_log_bytes_total") > 20 * 8)
    #expect(sum("raft_leader_changes_total") == 1)
    #expect(metrics.values("raft_is_leader", group: name).last == 1)
    #expect(metrics.values("raft_waiting_calls", group: name).last == 0)
    #expect(metrics.values("raft_submit_seconds", group: name).count == 20)
    #expect(metrics.values("raft_submit_seconds", group: name).allSatisfy { $0 > 0 })
    #expect(metrics.values("raft_read_seconds", group: name).count == 1)
    #expect(sum("raft_read_failures_total") == 1)
    #expect(sum("raft_submit_failures_total") == 0)
    #expect(metrics.names.count == 16)
  }

  @Test("A follower serves every acknowledged write under its read lease")
  func leasedReads() async throws {
    let metrics = RememberedMetrics()
    let group = try TestReplicas(metrics: metrics) {
      $0.settings.readLeases = ReadLeaseSettings(duration: .milliseconds(300), clockDriftPartsPerMillion: 200)
      // The metrics are those of node 1, which must not lead.
      if $0.node == 1 { $0.settings.electionTimeout = .seconds(200)...(.seconds(300)) }
    }
    while metrics.values("raft_leased_reads_total", group: group[1].configuration.group).reduce(0, +) < 20 {
      let count = try await group[2].submit("note", within: .seconds(60))
      #expect(try await group[1].read(count - 1, within: .seconds(60)) == "note")
    }
    await group.stopAll()
  }
}
