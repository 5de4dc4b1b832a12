import RaftBase
import RaftTraces

/// Checks the `summary` in a run's manifest, which counts the operations whose intended start is after the warm-up.
///
/// goodput = good ÷ (end of the load − end of the warm-up). The summary's durations have nanosecond precision and the
/// files microsecond precision, so they may differ by a microsecond for each interval in a sum.
final class SummaryCheck {
  private static let raw = "latency.csv"

  /// Operations of a site and a kind.
  private struct Cell {
    var outcomes: [Int64] = [0, 0, 0]
    var good: Int64 = 0
    var shed: Int64 = 0
    /// Of successes.
    var latencies: [WeightedLatency] = []
  }

  private let facts: RunFacts
  private let members: ManifestMembers
  private let kinds = Operations.kinds
  private var cells: [Cell]

  /// Nil when the manifest has no summary.
  init?(directory: String, _ facts: RunFacts) throws {
    members = try ManifestMembers(directory: directory)
    guard members["summary.length_s"] != nil else { return nil }
    self.facts = facts
    cells = Array(repeating: Cell(), count: facts.sites.count * Operations.kinds.count)
  }

  func accumulate(_ operation: RecordedOperation) {
    guard operation.intended >= facts.warmup else { return }
    let place = operation.site * kinds.count + operation.kind
    cells[place].outcomes[operation.outcome.rawValue] += operation.weight
    if operation.isGood { cells[place].good += operation.weight }
    if operation.isShed { cells[place].shed += operation.weight }
    if operation.isSuccess {
      cells[place].latencies.append(WeightedLatency(value: operation.latency, weight: operation.weight))
    }
  }

  /// Compares the summary's operations with the accumulated ones.
  func finish() throws {
    var listed: Set<Int> = []
    var place = 0
    while let site = members["summary.operations[\(place)].site"] {
      let path = "summary.operations[\(place)]"
      let operation = members["\(path).operation"]?.text ?? ""
      let sites =
        site.text == "all" ? Array(facts.sites.indices) : facts.sites.indices.filter { facts.sites[$0] == site.text }
      let summedKinds = operation == "all" ? Array(kinds.indices) : kinds.indices.filter { kinds[$0] == operation }
      let summed = sites.flatMap { site in summedKinds.map { site * kinds.count + $0 } }
      if summed.count == 1 { listed.insert(summed[0]) }
      try check(path, summed.map { cells[$0] })
      place += 1
    }
    for (cell, content) in cells.enumerated() where content.outcomes != [0, 0, 0] && !listed.contains(cell) {
      let (site, kind) = (facts.sites[cell / kinds.count], kinds[cell % kinds.count])
      throw difference("summary.operations", found: "no line", expected: "one for \(kind) at \(site)", by: Self.raw)
    }
  }

  private func check(_ path: String, _ cells: [Cell]) throws {
    let outcomes = (0..<3).map { outcome in cells.reduce(0) { $0 + $1.outcomes[outcome] } }
    let good = cells.reduce(0) { $0 + $1.good }
    let latencies = cells.flatMap(\.latencies).sorted()
    try expect("\(path).offered", "\(outcomes.reduce(0, +))", by: Self.raw)
    for (name, count) in zip(["ok", "failed", "unknown"], outcomes) {
      try expect("\(path).\(name)", "\(count)", by: Self.raw)
    }
    try expect("\(path).shed", "\(cells.reduce(0) { $0 + $1.shed })", by: Self.raw)
    try expect("\(path).good", "\(good)", by: Self.raw)
    let measured = facts.time.weighted(from: facts.warmup, to: min(facts.time.simulated(facts.time.loadEnd), facts.end))
    let goodput = Decimals.quotient(Int128(good), times: 1_000_000_000, by: Int128(measured))
    try expect("\(path).goodput_per_s", rate: goodput, by: "good / (end of the load - end of the warm-up)")
    guard let longest = latencies.last?.value else { return }
    for (name, share) in [("p50_ms", 500), ("p90_ms", 900), ("p95_ms", 950), ("p99_ms", 990), ("p999_ms", 999)] {
      let exact = Percentile.value(share, of: latencies) ?? longest
      try expect("\(path).\(name)", exact, within: Percentile.tolerance(of: exact), by: Self.raw)
    }
    try expect("\(path).max_ms", longest, within: 1, by: Self.raw)
  }

  /// Compares the summary's outages and elections with their files.
  func checkIntervals(outages: String, elections: String) throws {
    let rows = try FieldReader(path: elections)
    var (won, leaderless, rounding) = (Int64(0), Int64(0), Int64(0))
    while try rows.next() {
      let wonAt = facts.time.simulated(try rows.number("won_s"))
      if wonAt > 0 { won += facts.time.weight(at: wonAt) }
      let lost = max(facts.time.simulated(try rows.number("lost_s")), facts.warmup)
      leaderless += facts.time.weighted(from: lost, to: wonAt)
      rounding += facts.time.weight(at: lost) + facts.time.weight(at: wonAt) - 1
    }
    try expect("summary.elections", "\(won)", by: "elections.csv")
    // A leader that came back before anyone replaced it has no row there, nor has one that was never replaced.
    let path = "summary.leaderless_ms"
    if let found = microseconds(path), found < leaderless - rounding {
      throw difference(
        path, found: members[path]?.text ?? "nothing",
        expected: "at least \(FixedDecimals.text(leaderless, decimals: 3))",
        by: "elections.csv")
    }
    try checkUnavailability("summary", outages: outages, site: nil)
  }

  /// Compares each site's times with `site_outages.csv`.
  func checkSites(outages: String) throws {
    for (place, site) in facts.sites.enumerated() {
      try expect("summary.sites[\(place)].site", site, by: "the spec")
      try checkUnavailability("summary.sites[\(place)]", outages: outages, site: site)
    }
  }

  private func checkUnavailability(_ path: String, outages: String, site: String?) throws {
    let rows = try FieldReader(path: outages)
    var intervals = (reads: [ClosedRange<Int64>](), writes: [ClosedRange<Int64>]())
    while try rows.next() {
      if let site, try rows.text("site") != site { continue }
      let start = max(facts.time.simulated(try rows.number("start_s")), facts.warmup)
      let end = max(facts.time.simulated(try rows.number("end_s")), start)
      if try rows.text("kind") == "read" {
        intervals.reads.append(start...end)
      } else {
        intervals.writes.append(start...end)
      }
    }
    for (name, intervals) in [
      ("reads_unavailable_ms", intervals.reads), ("writes_unavailable_ms", intervals.writes),
      ("unavailable_ms", intervals.reads + intervals.writes),
    ] {
      // Overlapping intervals count once.
      var covered = MergedIntervals(longestBreak: 0)
      for spell in intervals { covered.add(spell) }
      let length = covered.intervals.reduce(0) { $0 + facts.time.weighted(from: $1.lowerBound, to: $1.upperBound) }
      let source = site == nil ? TraceFile.outages : .siteOutages
      try expect("\(path).\(name)", length, within: Int64(intervals.count), by: source.name)
    }
  }

  private func expect(_ path: String, _ expected: String, by source: String) throws {
    let found = members[path]?.text ?? "nothing"
    if found != expected { throw difference(path, found: found, expected: expected, by: source) }
  }

  /// Checks a rate, in thousandths.
  private func expect(_ path: String, rate: Int64?, by source: String) throws {
    guard let rate else { return try expect(path, "null", by: source) }
    if members[path]?.units(of: FixedPoint<3>.self) == rate { return }
    try expect(path, FixedDecimals.text(rate, decimals: 3), by: source)
  }

  /// Checks a duration, in microseconds.
  private func expect(_ path: String, _ expected: Int64, within tolerance: Int64, by source: String) throws {
    if let found = microseconds(path), (found - expected).magnitude <= tolerance.magnitude {
      return
    }
    let found = members[path]?.text ?? "nothing"
    throw difference(
      path, found: found, expected: "about \(FixedDecimals.text(expected, decimals: 3))", by: source)
  }

  /// A member in milliseconds, rounded to microseconds; nil if it is missing or malformed.
  private func microseconds(_ path: String) -> Int64? {
    guard let nanoseconds = members[path]?.units(of: FixedPoint<6>.self), nanoseconds < .max - 500 else { return nil }
    return (nanoseconds + 500) / 1_000
  }

  private func difference(_ path: String, found: String, expected: String, by source: String) -> Difference {
    Difference(
      file: Manifest.fileName, line: members[path]?.line ?? members["summary.length_s"]?.line ?? 1, column: path,
      found: found, expected: expected, source: source)
  }
}
