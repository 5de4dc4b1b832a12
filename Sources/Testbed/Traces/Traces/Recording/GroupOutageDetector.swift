import Raft

/// Detects the outages of one group and kind of operation, and those of each of its sites.
///
/// A group's outage follows the rules of ``OutageDetector``, on the operations of all sites. But a site that is cut off waits
/// all the time, so every pause between the other sites' operations would be an outage. Therefore a site's outage says nothing
/// about a gap between the group's successes if it extends well beyond that gap: others were served while it lasted.
struct GroupOutageDetector: Sendable {
  typealias Interval = OutageDetector.Interval
  /// Receives an outage, and its site unless it is the group's.
  typealias Handler = (Interval, _ site: Int?) -> Void

  /// The time between two successes of the group.
  private struct Gap: Sendable {
    var span: Interval
    var bySite: [Int: OutageDetector.Gap] = [:]

    mutating func add(_ wait: Interval, site: Int, threshold: TimeSpan) {
      bySite[site, default: OutageDetector.Gap(start: span.start)]
        .add(from: wait.start, to: min(wait.end, span.end), threshold: threshold)
    }

    mutating func discount(_ outage: Interval, site: Int, aftermath: TimeSpan) {
      guard outage.start + aftermath < span.start || outage.end - aftermath > span.end else { return }
      bySite[site]?.waits.removeAll { $0.start >= outage.start && $0.end <= outage.end }
    }

    func outages(threshold: TimeSpan) -> [Interval] {
      var all = OutageDetector.Gap(start: span.start)
      for wait in bySite.values.flatMap(\.waits).sorted(by: { $0.end < $1.end }) {
        all.add(from: wait.start, to: wait.end, threshold: threshold)
      }
      return all.waits.filter { $0.length > threshold }
    }
  }

  private let threshold: TimeSpan
  private let aftermath: TimeSpan
  private let horizon: TimeSpan
  private var sites: [OutageDetector]
  /// The gap since the last success.
  private var open = Gap(span: Interval(start: .zero, end: .distantFuture))
  /// Earlier gaps that are longer than the threshold and not final yet, in order.
  private var closed: [Gap] = []
  /// The sites' outages that may overlap those gaps. Operations that waited in one can end after it was reported.
  private var siteOutages: [(outage: Interval, site: Int)] = []

  init(sites: Int, _ settings: RecorderSettings) {
    threshold = settings.outageThreshold
    aftermath = settings.outageAftermath
    horizon = settings.horizon
    self.sites = Array(repeating: OutageDetector(threshold: threshold, horizon: horizon), count: sites)
  }

  /// The earliest start that a future outage can have.
  func earliestStart(now: Instant) -> Instant {
    let earliest = earliestStartAtSites(now: now)
    return (closed + [open]).flatMap(\.bySite.values).compactMap(\.waits.first?.start).reduce(earliest, min)
  }

  private func earliestStartAtSites(now: Instant) -> Instant {
    sites.reduce(now) { min($0, $1.earliestStart(now: now)) }
  }

  /// Records a finished operation; calls `found` with each outage that has become final.
  @inline(__always)
  mutating func record(_ wait: Interval, isSuccess: Bool, site: Int, found: Handler) {
    if isSuccess, closed.isEmpty, open.bySite.isEmpty, wait.end - open.span.start <= threshold {
      open.span.start = max(open.span.start, wait.end)
    } else {
      recordWait(wait, isSuccess: isSuccess, site: site)
    }
    var own: [Interval] = []
    sites[site].record(intended: wait.start, ended: wait.end, isSuccess: isSuccess) { own.append($0) }
    if !own.isEmpty { report(own, site: site, found) }
    if !closed.isEmpty { reportFinalGaps(now: wait.end, found) }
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

  private mutating func report(_ outages: [Interval], site: Int, _ found: Handler) {
    let start = (closed.first ?? open).span.start
    siteOutages.removeAll { $0.outage.end <= start }
    for outage in outages {
      found(outage, site)
      siteOutages.append((outage, site))
    }
  }

  private func report(_ gap: consuming Gap, _ found: Handler) {
    for (outage, site) in siteOutages { gap.discount(outage, site: site, aftermath: aftermath) }
    for outage in gap.outages(threshold: threshold) { found(outage, nil) }
  }

  /// A gap is final once the sites' outages that begin before its end are.
  @inline(never)
  private mutating func reportFinalGaps(now: Instant, _ found: Handler) {
    guard let first = closed.first, first.span.end <= now - horizon else { return }
    for site in sites.indices {
      var own: [Interval] = []
      sites[site].advance(to: now) { own.append($0) }
      report(own, site: site, found)
    }
    let earliest = earliestStartAtSites(now: now)
    while let first = closed.first, first.span.end <= earliest { report(closed.removeFirst(), found) }
  }

  /// Reports what is left at the end of the run.
  mutating func finish(found: Handler) {
    for site in sites.indices {
      var own: [Interval] = []
      sites[site].finish { own.append($0) }
      report(own, site: site, found)
    }
    for gap in closed + [open] { report(gap, found) }
    closed.removeAll()
    open.bySite.removeAll()
  }
}
