import Raft
import RaftBase
import RaftWorkload

/// Caveats on a run's metrics, which apply even if its verdict is `pass`.
package enum RunRemarks {
  /// Unsuccessful operations count as a large part from one in this many.
  static let largePart = 10
  /// The most nodes or sites that one remark names.
  static let mostNames = 3
  /// With this many samples beyond a percentile, their share has a standard error of a tenth.
  static let enoughTailSamples = 100
  /// With fewer samples beyond a percentile, a run may have drawn no slow one, so that a steep tail looks flat.
  static let fewestTailSamples = 10

  /// The caveats that accompany a run's verdict, one sentence each.
  package static func on(_ summary: Summary) -> [String] {
    operations(summary) + reads(summary) + voters(summary) + weights(summary) + sparseTails(summary)
      + sampledOverload(summary)
  }

  /// The ways in which another system looks better than eraft's nodes, only because of how an adapter runs it.
  package static func onAdapter(_ summary: Summary, warmup: TimeSpan) -> [String] {
    let start = "the first election is before the run, unlike with eraft's nodes: set a warmup to compare the two"
    let lines = summary.lines.filter { $0.site == summary.total?.site && $0.operation != summary.total?.operation }
    return (warmup == .zero ? [start] : [])
      + lines.filter { $0.unknown * 1_000 > $0.offered }.map {
        "the percentiles of \($0.operation) omit \($0.unknown) of \($0.offered) operations, whose outcome is unknown: "
          + "compare the share within the SLO"
      }
  }

  /// The caveats about new nodes that served late or never.
  package static func on(_ instances: [InstanceRow], warmup: TimeSpan, duration: TimeSpan) -> [String] {
    let start = Instant.zero + warmup
    // A hundredth of the time without a node can decide a p99.
    func lateness(_ time: Instant) -> String? {
      let delay = time - start
      return delay > (duration - warmup) / 100 ? "\(seconds(delay, rounded: .up)) s after the warm-up" : nil
    }
    let fleet = InitialFleet(instances, measuredFrom: start)
    return late(fleet, by: lateness) + missing(fleet, by: lateness) + notReady(instances)
  }

  /// The leader's site decides latencies until the next election, and no interval allows for another winner.
  package static func onSampledElections(_ totals: RunTotals, voterSites: Int) -> [String] {
    guard totals.failovers > 0, voterSites > 1 else { return [] }
    return ["sampling: after a failover, a full run may be led from another site: compare several seeds"]
  }

  /// The sites' shares of an overloaded node drift more slowly than a steady window shows.
  private static func sampledOverload(_ summary: Summary) -> [String] {
    guard summary.sampling != nil, let total = summary.total, (total.shed ?? 0) * 100 >= total.offered,
      Set(summary.lines.filter { $0.site != total.site && $0.shed ?? 0 > 0 }.map(\.site)).count > 1
    else { return [] }
    return [
      "several sites shed load: if they overloaded one node, their shares of it, and so latency and cost, vary more "
        + "than this sampled run's intervals say"
    ]
  }

  private static func late(_ fleet: InitialFleet, by lateness: (Instant) -> String?) -> [String] {
    guard let late = fleet.lastReady.flatMap(lateness) else { return [] }
    return [
      "nodes of the initial fleet became ready up to \(late): "
        + "shorten spot.start_up and spot.boot, or add that much to warmup, duration and the times of faults and phases"
    ]
  }

  /// A longer warm-up need not help, since a policy may hire the replacements only when the load rises.
  private static func missing(_ fleet: InitialFleet, by lateness: (Instant) -> String?) -> [String] {
    let causes: KeyValuePairs<InstanceEnd, String> = [
      .rejection: "rejected by the pool", .provider: "revoked",
      .endOfRun: "the run ended first (spot.start_up and spot.boot delay every new node)",
    ]
    let remarks: [String] = causes.compactMap { end, cause in
      let count = fleet.failures.count { $0 == end }
      return count == 0 ? nil : "\(count) of \(fleet.size) instances of the initial fleet never served: \(cause)"
    }
    guard let replaced = fleet.replaced else { return remarks }
    guard let late = lateness(replaced) else { return [] }
    return remarks + ["with nodes that were hired later, the fleet reached its initial size \(late)"]
  }

  /// One sentence for each way in which the instances of nodes that started have ended.
  private static func notReady(_ instances: [InstanceRow]) -> [String] {
    InstanceEnd.allCases.compactMap { end in
      let idle = instances.filter { $0.endedBy == end && $0.started != nil && !$0.hasServed }
      guard let longest = idle.compactMap({ row in row.started.map { row.end - $0 } }).max() else { return nil }
      let nodes = abbreviated(idle.compactMap(\.node))
      let instance = idle.count == 1 ? "its instance was" : "their instances were"
      let cause = end == .endOfRun ? "the run ended" : "\(instance) \(end == .provider ? "revoked" : "released")"
      let time = seconds(longest)
      let age = idle.count == 1 ? "\(time) s after it started" : "at most \(time) s after they started"
      return "\(nodes) never served: \(cause) \(age)"
    }
  }

  private static func operations(_ summary: Summary) -> [String] {
    guard let total = summary.total, total.offered > 0 else {
      return ["no operation was scheduled after the warm-up: there is nothing to measure"]
    }
    guard total.ok > 0 else { return ["none of the \(total.offered) operations succeeded"] }
    var remarks = summary.lines
      .filter { $0.site == total.site && $0.operation != total.operation && $0.offered > 0 && $0.ok == 0 }
      .map { "none of the \($0.offered) \($0.operation) operations succeeded" }
    let others = total.offered - total.ok
    if others * largePart >= total.offered {
      remarks.append("\(others) of \(total.offered) operations did not succeed")
    }
    return remarks
  }

  /// The resolution bounds the error of weighted operations only below saturation.
  private static func weights(_ summary: Summary) -> [String] {
    guard summary.weights != nil, let total = summary.total, total.good < total.offered else { return [] }
    return [
      "resolution: operations failed or missed the SLO; if overload is the cause, weights can misstate misses and tail "
        + "latency two- or threefold: check a slice with resolution: none"
    ]
  }

  /// Weighted counts hide how few samples a p99 has, which matters most where latency rises steeply around it. Sampled runs
  /// have intervals instead.
  private static func sparseTails(_ summary: Summary) -> [String] {
    guard let weights = summary.weights, summary.sampling == nil, let total = summary.total else { return [] }
    return summary.lines.filter { $0.site == total.site }.compactMap { all in
      guard all.operation != total.operation else { return nil }
      let sparse = summary.lines.filter { line in
        guard line.operation == all.operation, let latencies = line.latencies, let samples = line.samples,
          samples < line.ok
        else { return false }
        let isSteep = latencies.p999 - latencies.p95 > latencies.p95 + weights.resolution
        return samples / 100 < (isSteep ? enoughTailSamples : fewestTailSamples)
      }
      guard let fewest = sparse.compactMap(\.samples).min() else { return nil }
      let source =
        sparse.contains(all)
        ? "is from only \(all.samples ?? 0)" : "of \(abbreviated(sparse.map(\.site))) is from as few as \(fewest)"
      return
        "resolution: the \(all.operation) p99 \(source) simulated operations, and can be far off: "
        + "run longer, or with resolution: none"
    }
  }

  private static func seconds(_ span: TimeSpan, rounded rule: FloatingPointRoundingRule = .toNearestOrAwayFromZero)
    -> String
  {
    FixedDecimals.text(Int64((Double(span.nanoseconds) / 100_000_000).rounded(rule)), decimals: 1)
  }

  static func abbreviated(_ names: [String]) -> String {
    let first = names.prefix(mostNames).joined(separator: ", ")
    return names.count > mostNames ? "\(first) and \(names.count - mostNames) more" : first
  }

  private static func reads(_ summary: Summary) -> [String] {
    guard let total = summary.total, !summary.readsFoundValues else { return [] }
    let answered = summary.lines
      .filter { line in
        line.site == total.site && OperationKind(rawValue: line.operation).map { OutageKind($0) } == .read
      }
      .reduce(0) { $0 + $1.ok }
    return answered == 0 ? [] : ["none of the \(answered) reads found a value: the keys had never been written"]
  }

  private static func voters(_ summary: Summary) -> [String] {
    summary.stragglers.map { voter in
      "\(voter.node) never caught up: it had applied \(voter.applied) of \(voter.committed) entries at the end"
    }
  }
}
