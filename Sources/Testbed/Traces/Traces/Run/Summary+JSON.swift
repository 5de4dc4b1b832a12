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
}

extension Summary.Site {
  fileprivate func write(to json: inout JSONWriter) {
    json.object { json in
      json.string("site", name)
      json.fixed("unavailable_ms", unavailable.any.nanoseconds, decimals: 6)
      json.fixed("reads_unavailable_ms", unavailable.reads.nanoseconds, decimals: 6)
      json.fixed("writes_unavailable_ms", unavailable.writes.nanoseconds, decimals: 6)
      json.fixed("alone_ms", alone.nanoseconds, decimals: 6)
    }
  }
}

extension Summary.Tolerance {
  fileprivate func write(to json: inout JSONWriter) {
    json.object("fault_tolerance") { json in
      json.integer("lowest", lowest)
      json.integer("final", final)
      json.fixed("no_spare_ms", noSpare.nanoseconds, decimals: 6)
      json.fixed("no_quorum_ms", noQuorum.nanoseconds, decimals: 6)
      json.bool("ends_without_quorum", endsWithoutQuorum)
    }
  }
}
