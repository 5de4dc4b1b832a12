import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraces

extension Render {
  /// The table at a run's end: operations, goodput and latencies per operation and site, then elections and outages.
  ///
  /// Omits operations that were never issued. The last line is always the total.
  static func summary(_ summary: Summary) -> String {
    [operations(summary), incidents(summary)].joined(separator: "\n\n")
  }

  /// The table of operations, a block per site.
  private static func operations(_ summary: Summary) -> String {
    var table = TextTable([
      .left("site"), .left("operation"), .right("operations"), .right("ok"), .right("failed"), .right("shed"),
      .right("unknown"),
      .right("goodput/s"), .right("p50 ms"), .right("p95 ms"), .right("p99 ms"),
    ])
    let total = summary.lines.count - 1
    var site: String?
    for (number, line) in summary.lines.enumerated() where line.offered > 0 || number == total {
      if let site, line.site != site { table.addRule() }
      table.add(cells(of: line, in: summary, siteIsNew: line.site != site))
      site = line.site
    }
    return table.text
  }

  private static func cells(of line: Summary.Line, in summary: Summary, siteIsNew: Bool) -> [String] {
    [
      siteIsNew ? line.site : "", line.operation, count(line.offered), count(line.ok), count(line.failed),
      line.shed.map { count($0) } ?? "-", count(line.unknown), rate(line.good, in: summary.measured),
      milliseconds(line.latencies?.p50),
      milliseconds(line.latencies?.p95), milliseconds(line.latencies?.p99),
    ]
  }

  /// The SLO, the bill and revocations, where they apply to the spec.
  static func economics(_ summary: Summary, _ totals: RunTotals, _ spec: ExperimentSpec) -> [String] {
    var lines: [String] = []
    let bounds = [("reads", spec.objectives.read), ("writes", spec.objectives.write)].compactMap { kind, bound in
      bound.map { "\(kind) \(DurationText.format($0))" }
    }
    if !bounds.isEmpty, let share = summary.withinSLO {
      lines.append(
        "SLO          \(number(share.value * 100, decimals: 3)) % of operations within \(bounds.joined(separator: ", "))"
      )
    }
    if spec.costs != nil {
      lines.append("cost         \(number(Double(totals.cost) / 1e9, decimals: 4)) USD\(minimumCharge(spec))")
    }
    if spec.system.hasFleet || spec.group.usesSpot || totals.revocations > 0 {
      lines.append("revocations  \(count(totals.revocations))")
    }
    return lines
  }

  /// Explains why a short run costs more than its length suggests.
  private static func minimumCharge(_ spec: ExperimentSpec) -> String {
    let minimums = spec.sites.compactMap(spec.siteID).compactMap { site -> TimeSpan? in
      guard case .second(let minimum) = spec.billingRule(at: site).unit else { return nil }
      return minimum
    }
    guard let minimum = minimums.min(), minimum > spec.duration else { return "" }
    return " (an instance is billed for at least \(DurationText.format(minimum)))"
  }

  /// How long new nodes took to become ready; no line if none started.
  static func readiness(_ newNodes: [InstanceRow]) -> [String] {
    guard !newNodes.isEmpty else { return [] }
    let times = newNodes.compactMap(\.timeToReady).sorted()
    let head =
      "ready        \(count(times.count)) of \(count(newNodes.count)) new node\(newNodes.count == 1 ? "" : "s")"
    guard let longest = times.last else { return [head] }
    let catchUp = newNodes.compactMap { row in row.ready.map { $0 - (row.started ?? $0) } }.max() ?? .zero
    let bytes = newNodes.compactMap(\.bytesReceived).max() ?? 0
    return [
      "\(head); time to ready: median \(seconds(times[(times.count - 1) / 2], decimals: 1)) s, max "
        + "\(seconds(longest, decimals: 1)) s; catch-up: max \(seconds(catchUp, decimals: 1)) s, "
        + "\(number(Double(bytes) / 1e6, decimals: 1)) MB"
    ]
  }

  private static func estimates(_ sampling: Summary.Sampling, of summary: Summary) -> [String] {
    let share = 100 * sampling.simulated.seconds / max(summary.end.seconds, 1e-9)
    typealias Metric = (EstimatedMetric, name: String, scale: Double, unit: String)
    let metrics: [Metric] = [
      (.goodput, "goodput", 1, "/s"), (.withinSLO, "SLO", 100, " points"), (.unavailable, "unavailable", 1e-3, " s"),
      (.p99, "p99", 1, " ms"), (.cost, "cost", 1, " USD"),
    ]
    let errors = metrics.compactMap { metric, name, scale, unit in
      sampling.standardError(of: metric).map { "\(name) \(number($0 * scale, decimals: 3))\(unit)" }
    }
    // The slower kind decides the overall p99, whose interval then says nothing about the other kind's.
    let kinds: [Metric] = [(.readP99, "read p99", 1, " ms"), (.writeP99, "write p99", 1, " ms")]
    let intervals = (metrics + kinds).compactMap { metric, name, scale, unit in
      sampling.interval(of: metric).map {
        "\(name) \(number($0.lowerBound * scale, decimals: 3)) to \(number($0.upperBound * scale, decimals: 3))"
          + (metric == .withinSLO ? " %" : unit)
      }
    }
    return [
      "sampled      estimates from \(seconds(sampling.simulated, decimals: 1)) s, \(number(share, decimals: 2)) % of the run",
      "std. error   \(errors.joined(separator: ", "))",
    ] + intervals.map { "95 % within  " + $0 }
  }

  private static func text(_ tolerance: Summary.Tolerance) -> String {
    let end =
      tolerance.endsWithoutQuorum
      ? "no quorum" : "\(tolerance.final) more voter\(tolerance.final == 1 ? "" : "s") may fail"
    guard tolerance.noSpare > .zero || tolerance.lowest < tolerance.final else { return end }
    guard tolerance.noSpare > .zero else { return "\(end) at the end; at least \(tolerance.lowest) throughout" }
    let lost =
      tolerance.noQuorum > .zero ? ", and no quorum for \(seconds(tolerance.noQuorum, decimals: 1)) s of those" : ""
    return "\(end) at the end; no spare voter for \(seconds(tolerance.noSpare, decimals: 1)) s\(lost)"
  }

  private static func incidents(_ summary: Summary) -> String {
    func seconds(_ span: TimeSpan) -> String { "\(self.seconds(span, decimals: 3)) s" }
    var lines = [
      "measured     \(seconds(summary.measured)) of load after the warm-up of \(seconds(summary.start - .zero))",
      "elections    \(count(summary.elections)) won in the whole run; without a leader for "
        + seconds(summary.leaderless),
      "unavailable  \(seconds(summary.unavailable)) (reads \(seconds(summary.readsUnavailable)), writes "
        + "\(seconds(summary.writesUnavailable)))",
    ]
    // A site's outage begins and ends a little apart from the group's, which is not worth a line.
    for site in summary.sites where site.unavailable.any > summary.unavailable + .seconds(1) || site.alone > .zero {
      let times = site.unavailable
      lines.append(
        "             \(seconds(times.any)) at \(site.name) (reads \(seconds(times.reads)), writes \(seconds(times.writes)))"
      )
    }
    if let tolerance = summary.tolerance { lines.append("tolerance    \(text(tolerance))") }
    if let weights = summary.weights {
      lines.append(
        "weighted     a simulated read stands for up to \(count(weights.read)), a write for up to \(count(weights.write)); "
          + "latency resolution \(number(weights.resolution.seconds * 1e3, decimals: 1)) ms")
    }
    if let sampling = summary.sampling { lines += estimates(sampling, of: summary) }
    if let shed = summary.total?.shed, shed > 0 {
      lines.append("shed         \(count(shed)) of the failed operations, which the load generator never sent")
    }
    if summary.late > 0 {
      lines.append("late         \(count(summary.late)) operations ended after their availability window was written")
    }
    return lines.joined(separator: "\n")
  }
}
