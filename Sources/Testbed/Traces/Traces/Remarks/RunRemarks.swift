import Raft
import RaftWorkload

/// The remarks that follow from a run's summary and rows, and apply even if its verdict is `pass`.
package enum RunRemarks {
  /// Unsuccessful operations count as a large part from one in this many.
  static let largePart = 10
  /// With this many samples beyond a percentile, their share has a standard error of a tenth.
  static let enoughTailSamples = 100
  /// With fewer samples beyond a percentile, a run may have drawn no slow one, so that a steep tail looks flat.
  static let fewestTailSamples = 10

  package static func on(_ summary: Summary) -> [Remark] {
    operations(summary) + sites(summary) + reads(summary) + voters(summary) + sparseTails(summary)
  }

  /// Another system's percentiles look better than those of eraft's nodes if its clients give up on slow writes.
  package static func onAdapter(_ summary: Summary) -> [Remark] {
    let lines = summary.lines.filter { $0.site == summary.total?.site && $0.operation != summary.total?.operation }
    return lines.filter { $0.unknown * 1_000 > $0.offered }.map {
      Remark(.unknownOutcomesOmitted, ["operation": $0.operation, "count": $0.unknown, "offered": $0.offered])
    }
  }

  /// The remarks about new nodes that served late or never.
  package static func on(_ instances: [InstanceRow], warmup: TimeSpan, duration: TimeSpan) -> [Remark] {
    let start = Instant.zero + warmup
    // A hundredth of the time without a node can decide a p99.
    func lateness(_ time: Instant) -> Double? {
      let delay = time - start
      return delay > (duration - warmup) / 100 ? (Double(delay.nanoseconds) / 1e8).rounded(.up) / 10 : nil
    }
    let fleet = InitialFleet(instances, measuredFrom: start)
    let late = fleet.lastReady.flatMap(lateness).map { [Remark(.fleetLate, ["late_s": $0])] } ?? []
    return late + missing(fleet, by: lateness) + notReady(instances)
  }

  /// A longer warm-up need not help, since a policy may hire the replacements only when the load rises.
  private static func missing(_ fleet: InitialFleet, by lateness: (Instant) -> Double?) -> [Remark] {
    let causes: KeyValuePairs<String, (InstanceRow) -> Bool> = [
      "rejected by the pool": { $0.endedBy == .rejection },
      "revoked": { $0.endedBy == .provider },
      "the run ended first (spot.start_up and spot.boot delay every new node)": {
        $0.endedBy == .endOfRun && $0.started == nil
      },
      "they had started, but were still cut off or catching up at the end": {
        $0.endedBy == .endOfRun && $0.started != nil
      },
    ]
    let remarks: [Remark] = causes.compactMap { cause, applies in
      let count = fleet.failures.count(where: applies)
      return count == 0 ? nil : Remark(.fleetMissing, ["count": count, "size": fleet.size, "cause": cause])
    }
    guard let replaced = fleet.replaced else { return remarks }
    guard let late = lateness(replaced) else { return [] }
    return remarks + [Remark(.fleetReplacedLate, ["late_s": late])]
  }

  /// One for each way in which the instances of nodes that started have ended. On spot instances, the odd one is to be expected.
  private static func notReady(_ instances: [InstanceRow]) -> [Remark] {
    InstanceEnd.allCases.compactMap { end in
      let idle = instances.filter { $0.endedBy == end && $0.started != nil && !$0.hasServed }
      guard end != .provider || idle.count * 4 > instances.count(where: { $0.started != nil }) else { return nil }
      guard let age = idle.compactMap({ row in row.started.map { row.end - $0 } }).max()?.seconds else { return nil }
      let (nodes, ending) = (idle.compactMap(\.node), end == .provider ? "revoked" : "released")
      return end == .endOfRun
        ? Remark(.nodeCutShort, ["nodes": nodes, "count": idle.count, "age_s": age])
        : Remark(.nodeNeverServed, ["nodes": nodes, "count": idle.count, "ending": ending, "age_s": age])
    }
  }

  private static func operations(_ summary: Summary) -> [Remark] {
    guard let total = summary.total, total.offered > 0 else { return [Remark(.nothingMeasured)] }
    guard total.ok > 0 else { return [Remark(.allFailed, ["count": total.offered])] }
    var remarks = summary.lines
      .filter { $0.site == total.site && $0.operation != total.operation && $0.offered > 0 && $0.ok == 0 }
      .map { Remark(.operationTypeFailed, ["count": $0.offered, "operation": $0.operation]) }
    let others = total.offered - total.ok
    if others * largePart >= total.offered {
      remarks.append(Remark(.manyFailed, ["count": others, "offered": total.offered]))
    }
    return remarks
  }

  private static func sites(_ summary: Summary) -> [Remark] {
    summary.sites.filter { $0.alone > .zero }.map {
      Remark(.siteOutage, ["site": $0.name, "duration_s": $0.alone.seconds])
    }
  }

  /// Weighted counts hide how few samples a p99 has, which matters most where latency rises steeply around it. Sampled runs
  /// have intervals instead.
  private static func sparseTails(_ summary: Summary) -> [Remark] {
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
      return sparse.contains(all)
        ? Remark(.sparseTail, ["operation": all.operation, "samples": all.samples ?? 0])
        : Remark(.sparseSiteTail, ["operation": all.operation, "sites": sparse.map(\.site), "samples": fewest])
    }
  }

  private static func reads(_ summary: Summary) -> [Remark] {
    guard let total = summary.total, !summary.readsFoundValues else { return [] }
    let answered = summary.lines
      .filter { line in
        line.site == total.site && OperationKind(rawValue: line.operation).map { OutageKind($0) } == .read
      }
      .reduce(0) { $0 + $1.ok }
    return answered == 0 ? [] : [Remark(.readsFoundNothing, ["count": answered])]
  }

  private static func voters(_ summary: Summary) -> [Remark] {
    summary.stragglers.map { voter in
      let (applied, committed) = (Int(voter.applied.rawValue), Int(voter.committed.rawValue))
      return Remark(.voterBehind, ["node": voter.node, "applied": applied, "committed": committed])
    }
  }
}
