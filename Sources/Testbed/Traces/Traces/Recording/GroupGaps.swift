import Raft

/// The gaps between a group's successes of one kind that may hold an outage, and when each site waited in them.
struct GroupGaps: Sendable {
  typealias Interval = OutageDetector.Interval

  private struct Gap: Sendable {
    var span: Interval
    var bySite: [Int: OutageDetector.Gap] = [:]

    mutating func add(_ wait: Interval, site: Int, threshold: TimeSpan) {
      bySite[site, default: OutageDetector.Gap(start: span.start)]
        .add(from: wait.start, to: min(wait.end, span.end), threshold: threshold)
    }
  }

  private let threshold: TimeSpan
  private let aftermath: TimeSpan
  /// The gap since the last success.
  private var open = Gap(span: Interval(start: .zero, end: .distantFuture))
  /// Earlier gaps that are longer than the threshold, in order.
  private var closed: [Gap] = []
  /// The sites' outages that may overlap those gaps. Operations that waited in one can end after it was reported.
  private var siteOutages: [(outage: Interval, site: Int)] = []

  init(_ settings: RecorderSettings) { (threshold, aftermath) = (settings.outageThreshold, settings.outageAftermath) }

  var firstEnd: Instant { closed.first?.span.end ?? .distantFuture }

  var earliestWait: Instant {
    (closed + [open]).flatMap(\.bySite.values).compactMap(\.waits.first?.start).min() ?? .distantFuture
  }

  @inline(__always)
  mutating func record(_ wait: Interval, isSuccess: Bool, site: Int) {
    if isSuccess, closed.isEmpty, open.bySite.isEmpty, wait.end - open.span.start <= threshold {
      open.span.start = max(open.span.start, wait.end)
    } else {
      recordWait(wait, isSuccess: isSuccess, site: site)
    }
  }

  @inline(never)
  private mutating func recordWait(_ wait: Interval, isSuccess: Bool, site: Int) {
    for index in closed.indices.reversed() {
      guard wait.start < closed[index].span.end else { break }
      closed[index].add(wait, site: site, threshold: threshold)
    }
    guard isSuccess else { return open.add(wait, site: site, threshold: threshold) }
    if wait.end - open.span.start > threshold {
      open.add(wait, site: site, threshold: threshold)
      closed.append(Gap(span: Interval(start: open.span.start, end: wait.end), bySite: open.bySite))
    }
    open.span.start = max(open.span.start, wait.end)
    open.bySite.removeAll(keepingCapacity: true)
  }

  mutating func recordOutage(_ outage: Interval, at site: Int) {
    let start = (closed.first ?? open).span.start
    siteOutages.removeAll { $0.outage.end <= start }
    siteOutages.append((outage, site))
  }

  /// Ends the last gap with the run.
  mutating func close() {
    closed.append(open)
    open.bySite.removeAll()
  }

  mutating func removeOutages(ofGapsEndingBy limit: Instant) -> [Interval] {
    let final = closed.prefix { $0.span.end <= limit }
    closed.removeFirst(final.count)
    return final.flatMap(outages)
  }

  /// The sites' outages that extend well beyond the gap, so that it may only be a pause between other sites' operations.
  private func cutOffs(around gap: Interval) -> [(outage: Interval, site: Int)] {
    let found = siteOutages.filter { $0.outage.start + aftermath < gap.start || $0.outage.end - aftermath > gap.end }
    let beginsInGap = found.contains { gap.start <= $0.outage.start && $0.outage.start < gap.end }
    let endsInGap = found.contains { gap.start < $0.outage.end && $0.outage.end <= gap.end }
    // With both, the site that was served last and the one that is served next may be out themselves.
    return beginsInGap && endsInGap ? [] : found
  }

  private func outages(in gap: Gap) -> [Interval] {
    var waits = gap.bySite.mapValues(\.waits)
    for (outage, site) in cutOffs(around: gap.span) {
      waits[site] = waits[site]?.flatMap { wait in
        [
          Interval(start: wait.start, end: min(wait.end, outage.start)),
          Interval(start: max(wait.start, outage.end), end: wait.end),
        ].filter { $0.start < $0.end }
      }
    }
    var all = OutageDetector.Gap(start: gap.span.start)
    for wait in waits.values.joined().sorted(by: { $0.end < $1.end }) {
      all.add(from: wait.start, to: wait.end, threshold: threshold)
    }
    return all.waits.filter { $0.length > threshold }
  }
}
