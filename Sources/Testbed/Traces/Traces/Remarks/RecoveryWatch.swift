import Raft

/// Finds out from a run's rows whether its group had recovered from the last fault by the end of the load.
struct RecoveryWatch: Sendable {
  /// The time that a group gets to recover, and the length of the periods that are compared.
  private static let allowance = TimeSpan.seconds(10)
  private static let period = TimeSpan.seconds(5)
  /// A leader at another site can add this much latency.
  private static let longestDetour = TimeSpan.milliseconds(400)

  /// A sum over one window of simulated time, and the number of operations that it covers.
  private typealias Window = (start: Instant, end: Instant, sum: Double, count: Int)

  /// By operation type: the operations that did not succeed, and the median latency in seconds times the successes.
  private var failures: [String: [Window]] = [:]
  private var medians: [String: [Window]] = [:]
  /// The operations of all types that met their SLO.
  private var goodput: [Window] = []
  /// By member: the commit index that it has yet to apply, since when, and its last window.
  private var lags: [String: (due: LogIndex, since: Instant, seen: Instant)] = [:]
  /// When faults and revocations began and ended, on the run's clock.
  private var changes: Set<Instant> = []

  mutating func add(_ rows: TraceRows) {
    for row in rows.availability where row.site == "all" && row.operation != "all" {
      failures[row.operation, default: []].append((row.start, row.end, Double(row.offered - row.ok), row.offered))
    }
    for row in rows.availability where row.site == "all" && row.operation == "all" {
      guard let share = row.withinSLO else { continue }
      goodput.append((row.start, row.end, share.value * Double(row.offered), row.offered))
    }
    for row in rows.latencyWindows where row.site == "all" && row.operation != "all" {
      medians[row.operation, default: []].append(
        (row.start, row.end, (row.latencies?.p50.seconds ?? 0) * Double(row.count), row.count))
    }
    for row in rows.traffic where [.follower, .preCandidate, .candidate, .learner].contains(row.role) {
      if row.log.applied >= lags[row.node]?.due ?? .zero {
        lags[row.node] = (row.log.applied + (row.behind ?? 0), row.end, row.end)
      }
      lags[row.node]?.seen = row.end
    }
    for fault in rows.faults where fault.outcome == .injected {
      changes.formUnion([fault.at, fault.until ?? fault.at])
    }
    changes.formUnion(rows.revocations.map(\.at))
  }

  /// Compares the end of the load, on the run's clock, with the time before the first fault.
  func remarks(loadEnd: Instant, clock: RunClock) -> [Remark] {
    // A permanent fault is recorded as ending with the run.
    let times = changes.filter { $0 < loadEnd }
    guard let earliest = times.min(), let latest = times.max(), loadEnd - latest >= Self.allowance + Self.period else {
      return []
    }
    let (first, last, end) = (clock.simulated(earliest), clock.simulated(latest), clock.simulated(loadEnd))
    func means(_ windows: [Window]?) -> (before: Double, after: Double)? {
      // Operations that start just before a fault suffer from it.
      guard let before = Self.mean(of: windows ?? [], before: first - .seconds(1)),
        let after = Self.mean(of: (windows ?? []).filter { $0.start > last }, before: end)
      else { return nil }
      return (before.mean, after.mean)
    }
    // A higher load is another explanation.
    func hasLoadRisen(_ windows: [Window]?, by factor: Double) -> Bool {
      let offered = [first - .seconds(1), end].map { Self.mean(of: windows ?? [], before: $0)?.rate ?? 0 }
      return offered[1] > offered[0] * factor
    }
    var symptoms = failures.keys.sorted().compactMap { operation -> String? in
      guard !hasLoadRisen(failures[operation], by: 1.5) else { return nil }
      if let (before, after) = means(failures[operation]), after > before + 0.1 {
        return "\(Int(after * 100)) % of the \(operation) operations fail"
      }
      guard let (before, after) = means(medians[operation]), after > before * 2 + Self.longestDetour.seconds else {
        return nil
      }
      return "the median \(operation) takes \(Int(after * 1e3)) ms instead of \(Int(before * 1e3))"
    }
    if symptoms.isEmpty, !hasLoadRisen(goodput, by: 1.25), let (before, after) = means(goodput), after < before * 2 / 3
    {
      symptoms.append("\(Int(after * 100)) % of the operations meet the SLO instead of \(Int(before * 100)) %")
    }
    let lagging = lags.filter { $0.value.seen >= end && $0.value.seen - $0.value.since >= Self.period }.keys.sorted()
    if !lagging.isEmpty {
      symptoms.append("the lag of \(lagging.phrase) exceeds \(Int(Self.period.seconds)) s")
    }
    guard !symptoms.isEmpty else { return [] }
    let seconds = Int((loadEnd - latest).seconds)
    return [Remark(.notRecovered, ["after_s": seconds, "symptoms": symptoms.joined(separator: "; ")])]
  }

  /// The mean per operation, and the operations per second, over the last period of whole windows before a time.
  private static func mean(of windows: [Window], before time: Instant) -> (mean: Double, rate: Double)? {
    guard let end = windows.last(where: { $0.end <= time })?.end else { return nil }
    let chosen = windows.filter { $0.end <= end && $0.end > end - period }
    let count = chosen.reduce(0) { $0 + $1.count }
    guard count > 0 else { return nil }
    return (chosen.reduce(0) { $0 + $1.sum } / Double(count), Double(count) / (end - chosen[0].start).seconds)
  }
}
