import Raft
import RaftBase

// The `summary` member of a manifest.
extension Summary {
  /// The member's reference documentation, which comes after the manifest's.
  static let reference = """
    `summary` covers the operations scheduled to start after the warm-up:

    | member | value |
    | --- | --- |
    | `warmup_s`, `load_s`, `length_s` | how long the warm-up, the load (warm-up included) and the run lasted |
    | `elections`, `late` | elections won in the whole run; operations that ended after their window was written |
    | `leaderless_ms`, `unavailable_ms`, `reads_unavailable_ms`, `writes_unavailable_ms` | the time after the warm-up \
    without a leader, and the time that outages cover |
    | `sites` | since format 6, per `site`: the same three times for its own clients, and `alone_ms`, the part in stretches \
    of more than 3 s in which the group served others |
    | `fault_tolerance` | since format 6, of the group that has the least: `lowest`, `final`, `no_spare_ms` (the time at 0), \
    `no_quorum_ms` (the part of it without a quorum) and `ends_without_quorum`; absent if there was no figure after the warm-up |
    | `reads_found_values` | whether any read of the run found a value |
    | `stragglers` | voters that never caught up: `node`, `applied_index`, `committed_index` |
    | `operations` | per `site` and `operation`: `offered`, `ok`, `failed`, `shed` (part of `failed`; since format 4), \
    `unknown`, `good`, `samples` (with weighted operations, the simulated ones behind `ok`; since format 5), \
    `goodput_per_s` (`null` \
    when no time was measured), and the latencies of the successful ones, `p50_ms` to `max_ms`, when there were any |
    | `simulated_s` | only in sampled runs: how much of the run was simulated |
    | `standard_errors` | only in sampled runs: of \(EstimatedMetric.allCases.map { "`\($0.rawValue)`" }.joined(separator: ", ")) \
    over all sites; `null` when there were too few operations |
    | `intervals` | only in sampled runs, since format 4: `low` and `high` of the 95 % interval of each metric with a standard error |
    | `read_weight`, `write_weight`, `resolution_ms` | only with weighted operations: the most that a simulated one stands for, and \
    the bound on the added latency error |

    Lengths are exact to the nanosecond.
    """

  /// Writes the member of a manifest.
  func write(to json: inout JSONWriter) {
    json.object("summary") { json in
      json.newLine()
      json.fixed("warmup_s", start.nanoseconds, decimals: 9)
      json.fixed("load_s", loadEnd.nanoseconds, decimals: 9)
      json.fixed("length_s", end.nanoseconds, decimals: 9)
      json.newLine()
      json.integer("elections", elections)
      json.integer("late", late)
      json.newLine()
      json.fixed("leaderless_ms", leaderless.nanoseconds, decimals: 6)
      json.fixed("unavailable_ms", unavailable.nanoseconds, decimals: 6)
      json.fixed("reads_unavailable_ms", readsUnavailable.nanoseconds, decimals: 6)
      json.fixed("writes_unavailable_ms", writesUnavailable.nanoseconds, decimals: 6)
      json.newLine()
      if !sites.isEmpty {
        json.array("sites", lined: true, sites) { $1.write(to: &$0) }
        json.newLine()
      }
      if let tolerance {
        tolerance.write(to: &json)
        json.newLine()
      }
      if let sampling {
        json.fixed("simulated_s", sampling.simulated.nanoseconds, decimals: 9)
        // Format 3, which has no intervals and no error of the cost, is written back as it was.
        json.object("standard_errors") { json in
          for metric in EstimatedMetric.allCases where metric != .cost || !sampling.intervals.isEmpty {
            json.fixed(metric.rawValue, sampling.standardErrors[metric], decimals: 6)
          }
        }
        json.newLine()
        if !sampling.intervals.isEmpty { sampling.writeIntervals(to: &json) }
      }
      if let weights {
        json.integer("read_weight", weights.read)
        json.integer("write_weight", weights.write)
        json.fixed("resolution_ms", weights.resolution.nanoseconds, decimals: 6)
        json.newLine()
      }
      json.bool("reads_found_values", readsFoundValues)
      json.newLine()
      json.array("stragglers", lined: true, stragglers) { json, straggler in
        json.object { json in
          json.string("node", straggler.node)
          json.integer("applied_index", straggler.applied.rawValue)
          json.integer("committed_index", straggler.committed.rawValue)
        }
      }
      json.newLine()
      json.array("operations", lined: true, lines) { json, line in
        json.object { line.write(to: &$0, goodput: goodput(of: line)) }
      }
    }
  }

  /// Reads what ``write(to:)`` wrote; members may appear in any order.
  init(from reader: inout JSONReader) throws(UserFileError) {
    var (lengths, spans, counts) = ([String: Int64](), [String: Int64](), [String: Int]())
    var readsFoundValues: Bool?
    var stragglers: [Straggler]?
    var lines: [Line]?
    var (sites, tolerance) = ([Site](), Tolerance?.none)
    var errors: [EstimatedMetric: Int64] = [:]
    var intervals: [EstimatedMetric: ClosedRange<Int64>] = [:]
    try reader.object { reader, name throws(UserFileError) in
      switch name {
      case "warmup_s", "load_s", "length_s", "simulated_s":
        lengths[name] = try reader.fixed(decimals: 9, expected: "seconds with nine decimals")
      case "elections", "late", "read_weight", "write_weight": counts[name] = try reader.count()
      case "leaderless_ms", "unavailable_ms", "reads_unavailable_ms", "writes_unavailable_ms", "resolution_ms":
        spans[name] = try reader.exactMilliseconds()
      case "reads_found_values": readsFoundValues = try reader.bool()
      case "standard_errors":
        try reader.object { reader, name throws(UserFileError) in
          guard let metric = EstimatedMetric(rawValue: name) else { throw reader.error(expected: "a metric") }
          guard try !reader.skipNull() else { return }
          errors[metric] = try reader.fixed(decimals: 6, expected: "a number with six decimals")
        }
      case "intervals": intervals = try Sampling.intervals(from: &reader)
      case "sites": try reader.array { reader throws(UserFileError) in sites.append(try Site(from: &reader)) }
      case "fault_tolerance": tolerance = try Tolerance(from: &reader)
      case "stragglers":
        var list: [Straggler] = []
        try reader.array { reader throws(UserFileError) in list.append(try Straggler(from: &reader)) }
        stragglers = list
      case "operations":
        var list: [Line] = []
        try reader.array { reader throws(UserFileError) in list.append(try Line(from: &reader)) }
        lines = list
      default: throw .init(found: "the member \"\(name)\"", expected: "a member of summaries")
      }
    }
    guard let warmup = lengths["warmup_s"], let load = lengths["load_s"], let length = lengths["length_s"],
      let elections = counts["elections"], let late = counts["late"], let leaderless = spans["leaderless_ms"],
      let unavailable = spans["unavailable_ms"], let reads = spans["reads_unavailable_ms"],
      let writes = spans["writes_unavailable_ms"], let readsFoundValues, let stragglers, let lines
    else { throw reader.error(expected: "all members of a summary") }
    self.init(
      start: Instant(nanoseconds: warmup), loadEnd: Instant(nanoseconds: load), end: Instant(nanoseconds: length),
      lines: lines, elections: elections, leaderless: TimeSpan(nanoseconds: leaderless),
      readsUnavailable: TimeSpan(nanoseconds: reads), writesUnavailable: TimeSpan(nanoseconds: writes),
      unavailable: TimeSpan(nanoseconds: unavailable), late: late, readsFoundValues: readsFoundValues,
      stragglers: stragglers,
      sampling: lengths["simulated_s"].map { Sampling(simulated: TimeSpan(nanoseconds: $0), standardErrors: errors) })
    sampling?.intervals = intervals
    (self.sites, self.tolerance) = (sites, tolerance)
    if let read = counts["read_weight"], let write = counts["write_weight"], let resolution = spans["resolution_ms"] {
      weights = Weights(read: read, write: write, resolution: TimeSpan(nanoseconds: resolution))
    }
  }
}

extension Summary.Sampling {
  fileprivate func writeIntervals(to json: inout JSONWriter) {
    json.object("intervals") { json in
      for metric in EstimatedMetric.allCases {
        guard let interval = intervals[metric] else { continue }
        json.object(metric.rawValue) { json in
          json.fixed("low", interval.lowerBound, decimals: 6)
          json.fixed("high", interval.upperBound, decimals: 6)
        }
      }
    }
    json.newLine()
  }

  fileprivate static func intervals(from reader: inout JSONReader) throws(UserFileError) -> [EstimatedMetric:
    ClosedRange<Int64>]
  {
    var intervals: [EstimatedMetric: ClosedRange<Int64>] = [:]
    try reader.object { reader, name throws(UserFileError) in
      var bounds: [String: Int64] = [:]
      try reader.object { reader, name throws(UserFileError) in
        bounds[name] = try reader.fixed(decimals: 6, expected: "a number with six decimals")
      }
      guard let metric = EstimatedMetric(rawValue: name), let low = bounds["low"], let high = bounds["high"],
        low <= high
      else { throw reader.error(expected: "a metric with low and high") }
      intervals[metric] = low...high
    }
    return intervals
  }
}

extension Summary.Line {
  fileprivate func write(to json: inout JSONWriter, goodput: Rate?) {
    json.string("site", site)
    json.string("operation", operation)
    json.integer("offered", offered)
    json.integer("ok", ok)
    json.integer("failed", failed)
    if let shed { json.integer("shed", shed) }
    json.integer("unknown", unknown)
    json.integer("good", good)
    if let samples { json.integer("samples", samples) }
    json.fixed("goodput_per_s", goodput?.thousandths, decimals: 3)
    guard let latencies else { return }
    json.fixed("p50_ms", latencies.p50.nanoseconds, decimals: 6)
    json.fixed("p90_ms", latencies.p90.nanoseconds, decimals: 6)
    json.fixed("p95_ms", latencies.p95.nanoseconds, decimals: 6)
    json.fixed("p99_ms", latencies.p99.nanoseconds, decimals: 6)
    json.fixed("p999_ms", latencies.p999.nanoseconds, decimals: 6)
    json.fixed("max_ms", latencies.max.nanoseconds, decimals: 6)
  }

  fileprivate init(from reader: inout JSONReader) throws(UserFileError) {
    var (texts, counts, spans) = ([String: String](), [String: Int](), [String: TimeSpan]())
    try reader.object { reader, name throws(UserFileError) in
      switch name {
      case "site", "operation": texts[name] = try reader.string()
      case "offered", "ok", "failed", "shed", "unknown", "good", "samples": counts[name] = try reader.count()
      // Derived from the other members.
      case "goodput_per_s":
        if try !reader.skipNull() { _ = try reader.fixed(decimals: 3, expected: "a rate with three decimals") }
      case "p50_ms", "p90_ms", "p95_ms", "p99_ms", "p999_ms", "max_ms":
        spans[name] = TimeSpan(nanoseconds: try reader.exactMilliseconds())
      default: throw .init(found: "the member \"\(name)\"", expected: "a member of a summary's operations")
      }
    }
    guard let site = texts["site"], let operation = texts["operation"], let ok = counts["ok"],
      let failed = counts["failed"], let unknown = counts["unknown"], let good = counts["good"],
      spans.isEmpty || spans.count == 6
    else { throw reader.error(expected: "all members of a summary's operations") }
    self.init(site: site, operation: operation, ok: ok, failed: failed, unknown: unknown, good: good, latencies: nil)
    (shed, samples) = (counts["shed"], counts["samples"])
    if let p50 = spans["p50_ms"], let p90 = spans["p90_ms"], let p95 = spans["p95_ms"], let p99 = spans["p99_ms"],
      let p999 = spans["p999_ms"], let max = spans["max_ms"]
    {
      latencies = .init(p50: p50, p90: p90, p95: p95, p99: p99, p999: p999, max: max)
    }
  }
}

extension Summary.Straggler {
  fileprivate init(from reader: inout JSONReader) throws(UserFileError) {
    var (node, applied, committed) = (String?.none, UInt64?.none, UInt64?.none)
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "node": node = try reader.string()
      case "applied_index": applied = try reader.unsigned()
      case "committed_index": committed = try reader.unsigned()
      default: throw reader.error(expected: "node, applied_index or committed_index")
      }
    }
    guard let node, let applied, let committed else {
      throw reader.error(expected: "node, applied_index and committed_index")
    }
    self.init(node: node, applied: LogIndex(applied), committed: LogIndex(committed))
  }
}

extension JSONReader {
  /// Milliseconds with six decimals, in nanoseconds.
  mutating func exactMilliseconds() throws(UserFileError) -> Int64 {
    try fixed(decimals: 6, expected: "milliseconds with six decimals")
  }
}
