import RaftBase
import RaftTraces

/// `outages.csv` and `site_outages.csv`: per group and kind, and in the latter per site, the intervals between two consecutive successes in which operations were
/// pending for longer than the threshold.
///
/// An operation is pending from its intended start to its end, whatever its outcome, even if it succeeds later. The
/// start and the end of the run count as successes where one is missing. A site's outage, of that kind or of all its operations,
/// does not count for its group in a gap that it exceeds by more than three times the threshold, unless one such outage
/// begins in the gap and another ends in it. All times are simulated time.
final class OutageCheck {
  private static let raw = "latency.csv"

  private let facts: RunFacts
  private let causes: OutageCauses
  private let rows: FieldReader
  /// The sites that are told apart; nil for `outages.csv`.
  private let sites: [String]?
  private var siteCount: Int { sites?.count ?? 1 }
  /// By group, reads before writes.
  private var ofGroups: [SuccessGaps] = []
  /// By group and site, reads before writes.
  private var ofSites: [SuccessGaps] = []
  /// By group and site, of both kinds together.
  private var pooled: [SuccessGaps] = []

  init(path: String, isPerSite: Bool = false, _ facts: RunFacts, _ causes: OutageCauses) throws {
    sites = isPerSite ? facts.sites : nil
    self.facts = facts
    self.causes = causes
    rows = try FieldReader(path: path)
  }

  /// Adds the next operation in completion order.
  func accumulate(_ operation: RecordedOperation) {
    while ofGroups.count < 2 * (operation.group + 1) {
      let empty = SuccessGaps(threshold: facts.outageThreshold)
      if ofGroups.count.isMultiple(of: 2) { pooled += repeatElement(empty, count: facts.sites.count) }
      ofGroups.append(empty)
      ofSites += repeatElement(empty, count: facts.sites.count)
    }
    let kind = operation.isRead ? 0 : 1
    ofSites[2 * (facts.sites.count * operation.group + operation.site) + kind].add(operation)
    guard sites == nil else { return }
    ofGroups[2 * operation.group + kind].add(operation)
    pooled[facts.sites.count * operation.group + operation.site].add(operation)
  }

  /// Finishes the check after the last operation; `groups` are the names of the operations' groups.
  func finish(groups: [String]) throws {
    let waits = sites == nil ? ofGroups.indices.map(waitsOfGroup) : ofSites.map { $0.waits() }
    var expected = waits.map { outages(in: $0)[...] }
    while try rows.next() {
      guard let group = groups.firstIndex(of: try rows.text("group")) else {
        throw try rows.difference("group", expected: "a group with operations", by: Self.raw)
      }
      guard let kind = ["read", "write"].firstIndex(of: try rows.text("kind")) else {
        throw rows.mistake(try rows.column("kind"), expected: "read | write")
      }
      guard let site = try sites.map({ $0.firstIndex(of: try rows.text("site")) }) ?? 0 else {
        throw try rows.difference("site", expected: "a site of the spec", by: Manifest.fileName)
      }
      guard let outage = expected[2 * (siteCount * group + site) + kind].popFirst() else {
        throw try rows.difference("start_s", expected: "no further outage of this group and kind", by: Self.raw)
      }
      try rows.expect("start_s", simulated: outage.lowerBound, in: facts.time, by: Self.raw)
      try rows.expect("end_s", simulated: outage.upperBound, in: facts.time, by: Self.raw)
      try rows.expect(
        "duration_s", facts.time.weighted(from: outage.lowerBound, to: outage.upperBound),
        by: "end_s - start_s, weighted")
      try causes.check(rows, start: outage.lowerBound, group: groups[group])
    }
    for (lane, outages) in expected.enumerated() {
      guard let missing = outages.first else { continue }
      let start = FixedDecimals.text(facts.time.clock(missing.lowerBound), decimals: 6)
      let kind = lane.isMultiple(of: 2) ? "reads" : "writes"
      let place = sites.map { " at \($0[lane / 2 % siteCount])" } ?? ""
      try rows.expectRow(
        "an outage of \(groups[lane / 2 / siteCount])\(place) for \(kind) from \(start) on", by: Self.raw)
    }
  }

  /// Checks the fields that can be verified without operations: lengths and causes.
  static func checkRows(path: String, _ facts: RunFacts, _ causes: OutageCauses) throws {
    let rows = try FieldReader(path: path)
    while try rows.next() {
      let start = facts.time.simulated(try rows.number("start_s"))
      let length = facts.time.simulated(try rows.number("end_s")) - start
      try rows.require(
        length > facts.outageThreshold, "end_s", "more than a second after the start", by: "the threshold")
      try rows.expect(
        "duration_s", facts.time.weighted(from: start, to: start + length), by: "end_s - start_s, weighted")
      try causes.check(rows, start: start, group: try rows.text("group"))
    }
  }

  private func waitsOfGroup(lane: Int) -> [ClosedRange<Int64>] {
    let margin = 3 * facts.outageThreshold
    let own = facts.sites.indices.map { site in
      let place = facts.sites.count * (lane / 2) + site
      return (ofSites[2 * place + lane % 2].waits() + pooled[place].waits()).filter {
        $0.upperBound - $0.lowerBound > margin
      }
    }
    return ofGroups[lane].waits { site, gap in
      let exceeding = own.map {
        $0.filter { gap.lowerBound - $0.lowerBound > margin || $0.upperBound - gap.upperBound > margin }
      }
      let begins = exceeding.joined().contains { gap.contains($0.lowerBound) && $0.lowerBound != gap.upperBound }
      let ends = exceeding.joined().contains { gap.contains($0.upperBound) && $0.upperBound != gap.lowerBound }
      return begins && ends ? [] : exceeding[site]
    }
  }

  private func outages(in waits: [ClosedRange<Int64>]) -> [ClosedRange<Int64>] {
    let end = min(facts.end, facts.time.simulated(facts.time.loadEnd))
    return waits.map { $0.clamped(to: 0...max(0, end)) }
      .filter { $0.upperBound - $0.lowerBound > facts.outageThreshold }
  }
}

extension FieldReader {
  /// Requires a column, which is on the run's clock, to equal a simulated time.
  func expect(_ name: String, simulated moment: Int64, in time: RunTime, by source: String) throws {
    // The end of one simulated segment and the start of the next are the same simulated time.
    guard time.simulated(try number(name)) != moment else { return }
    throw try difference(name, expected: FixedDecimals.text(time.clock(moment), decimals: 6), by: source)
  }
}
