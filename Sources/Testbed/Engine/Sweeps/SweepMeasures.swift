import Foundation
import Raft
import RaftBase
import RaftTraces
import RaftVerification
import RaftWorkload

/// The results of a run, read from its directory.
package struct SweepMeasures: Sendable {
  /// The file in a run directory with the task's identity and the totals that the manifest lacks.
  static let fileName = RunDirectory.taskFile

  package var summary: Summary
  /// Read latencies; nil if there were no reads, or reads of several kinds, whose percentiles cannot be combined.
  package var reads: LatencyWindowRow.Percentiles?
  /// Likewise for all other operations.
  package var writes: LatencyWindowRow.Percentiles?
  /// Rows of `outages.csv`.
  var outages: Int
  /// The number of revoked instances.
  var revocations: Int
  /// The total cost, including data transfer, in billionths of a US dollar; nil if the run was not billed.
  var cost: Int64?
  /// Bytes sent by leaders per second of leadership under the measured load; nil if there was no leader.
  var leaderEgress: Rate?
  package var verdict: Verdict
  package var remarks: [Remark]
  /// The name and version that an adapter gave.
  package var implementation: String?

  /// Nil unless the directory holds a run of the task with this identity.
  init?(run directory: String, identity: String) {
    guard let data = FileManager.default.contents(atPath: "\(directory)/\(Self.fileName)"),
      let totals = try? Totals(json: data), totals.task == identity,
      let manifest = try? Manifest(directory: directory), let summary = manifest.summary,
      let verdict = manifest.verdict.flatMap(Verdict.init(rawValue:))
    else { return nil }
    (self.summary, self.verdict, remarks) = (summary, verdict, manifest.remarks)
    implementation = manifest.implementation
    outages = totals.outages.count
    revocations = totals.revocations.count
    leaderEgress = totals.leaderEgressBytesPerS.map { Rate(thousandths: $0.units) }
    cost = manifest.files.contains { $0.name == TraceFile.cost.name && $0.rows > 0 } ? totals.costUsd.units : nil
    reads = Self.latencies(in: summary, of: .read)
    writes = Self.latencies(in: summary, of: .write)
  }

  private static func latencies(in summary: Summary, of kind: OutageKind) -> LatencyWindowRow.Percentiles? {
    let lines = summary.lines.filter { line in
      line.site == LatencyWindowRow.all && line.latencies != nil
        && OperationKind(rawValue: line.operation).map { OutageKind($0) } == kind
    }
    return lines.count == 1 ? lines[0].latencies : nil
  }

  // MARK: The file

  /// Writes `task.json`.
  static func write(_ totals: RunTotals, identity: String, to directory: String) throws {
    var json = JSONWriter(isSpaced: true)
    json.object { json in
      json.string("task", identity)
      json.integer("outages", totals.outages)
      json.integer("revocations", totals.revocations)
      json.fixed("cost_usd", totals.cost, decimals: 9)
      json.fixed("leader_egress_bytes_per_s", totals.leaderEgress?.thousandths, decimals: 3)
    }
    try Data(json.bytes + Array("\n".utf8)).write(to: URL(fileURLWithPath: "\(directory)/\(fileName)"))
  }

  /// The content of `task.json`.
  private struct Totals: Decodable {
    var task: String
    var outages, revocations: FixedPoint<0>
    var costUsd: FixedPoint<9>
    var leaderEgressBytesPerS: FixedPoint<3>?
  }
}

extension LatencyWindowRow {
  /// The site and operation name of aggregate rows.
  fileprivate static let all = "all"
}
