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
      let totals = try? Totals(json: Array(data)), totals.identity == identity,
      let manifest = try? Manifest(directory: directory), let summary = manifest.summary,
      let verdict = manifest.verdict.flatMap(Verdict.init(rawValue:))
    else { return nil }
    (self.summary, self.verdict, remarks) = (summary, verdict, manifest.remarks)
    implementation = manifest.implementation
    (outages, revocations, leaderEgress) = (totals.outages, totals.revocations, totals.leaderEgress)
    cost = manifest.files.contains { $0.name == TraceFile.cost.name && $0.rows > 0 } ? totals.cost : nil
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
  private struct Totals {
    var identity = ""
    var (outages, revocations, cost) = (0, 0, Int64(0))
    var leaderEgress: Rate?

    init(json bytes: [UInt8]) throws(UserFileError) {
      var reader = JSONReader(strict: bytes[...])
      var members: Set<String> = []
      try reader.object { reader, key throws(UserFileError) in
        members.insert(key)
        switch key {
        case "task": identity = try reader.string()
        case "outages": outages = try reader.count()
        case "revocations": revocations = try reader.count()
        case "cost_usd": cost = try reader.fixed(decimals: 9, expected: "US dollars with nine decimals")
        case "leader_egress_bytes_per_s":
          guard try !reader.skipNull() else { return }
          leaderEgress = Rate(thousandths: try reader.fixed(decimals: 3, expected: "a rate with three decimals"))
        default: throw reader.error(expected: "a member of tasks")
        }
      }
      try reader.end()
      guard members.count == 5 else { throw reader.error(expected: "all members of tasks") }
    }
  }
}

extension LatencyWindowRow {
  /// The site and operation name of aggregate rows.
  fileprivate static let all = "all"
}
