import Raft

/// Detects the outages of one group, and those of each of its sites.
///
/// A group's outage follows the rules of ``OutageDetector``, on the operations of all sites. But a site that is cut off waits
/// all the time, so every pause between the other sites' operations would be an outage. Therefore a site's outage says nothing
/// about a gap between the group's successes if it extends well beyond that gap: others were served while it lasted.
struct GroupOutageDetector: Sendable {
  typealias Interval = OutageDetector.Interval

  struct Outage: Sendable {
    var interval: Interval
    var kind: OutageKind
    /// Nil for an outage of the group.
    var site: Int?
  }

  /// The outages that have become final. The owner drains them.
  var found: [Outage] = []

  private let horizon: TimeSpan
  private var reads: GroupGaps
  private var writes: GroupGaps
  /// For each site: of its reads, of its writes, and of both. The last shows that it is cut off even if it rarely writes.
  private var detectors: [OutageDetector]
  private static let kinds: [OutageKind?] = [.read, .write, nil]

  init(sites: Int, _ settings: RecorderSettings) {
    horizon = settings.horizon
    reads = GroupGaps(settings)
    writes = reads
    let detector = OutageDetector(threshold: settings.outageThreshold, horizon: horizon)
    detectors = Array(repeating: detector, count: 3 * sites)
  }

  /// The earliest start that a future outage can have.
  func earliestStart(now: Instant) -> Instant {
    min(earliestStartAtSites(now: now), reads.earliestWait, writes.earliestWait)
  }

  private func earliestStartAtSites(now: Instant) -> Instant {
    detectors.reduce(now) { min($0, $1.earliestStart(now: now)) }
  }

  /// Records a finished operation.
  @inline(__always)
  mutating func record(_ wait: Interval, kind: OutageKind, isSuccess: Bool, site: Int) {
    switch kind {
    case .read: reads.record(wait, isSuccess: isSuccess, site: site)
    case .write: writes.record(wait, isSuccess: isSuccess, site: site)
    }
    update(3 * site + (kind == .read ? 0 : 1)) {
      $0.record(intended: wait.start, ended: wait.end, isSuccess: isSuccess, found: $1)
    }
    update(3 * site + 2) { $0.record(intended: wait.start, ended: wait.end, isSuccess: isSuccess, found: $1) }
    if min(reads.firstEnd, writes.firstEnd) <= wait.end - horizon { reportFinalGaps(now: wait.end) }
  }

  /// Reports what is left at the end of the run.
  mutating func finish() {
    for index in detectors.indices { update(index) { $0.finish(found: $1) } }
    reads.close()
    writes.close()
    reportGaps(endingBy: .distantFuture)
  }

  @inline(__always)
  private mutating func update(_ index: Int, _ event: (inout OutageDetector, (Interval) -> Void) -> Void) {
    var outages: [Interval] = []
    event(&detectors[index]) { outages.append($0) }
    for outage in outages { report(outage, kind: Self.kinds[index % 3], site: index / 3) }
  }

  @inline(never)
  private mutating func report(_ outage: Interval, kind: OutageKind?, site: Int) {
    if let kind { found.append(Outage(interval: outage, kind: kind, site: site)) }
    if kind != .write { reads.recordOutage(outage, at: site) }
    if kind != .read { writes.recordOutage(outage, at: site) }
  }

  /// A gap is final once the sites' outages that begin before its end are.
  @inline(never)
  private mutating func reportFinalGaps(now: Instant) {
    for index in detectors.indices { update(index) { $0.advance(to: now, found: $1) } }
    reportGaps(endingBy: earliestStartAtSites(now: now))
  }

  private mutating func reportGaps(endingBy limit: Instant) {
    found += reads.removeOutages(ofGapsEndingBy: limit).map { Outage(interval: $0, kind: .read) }
    found += writes.removeOutages(ofGapsEndingBy: limit).map { Outage(interval: $0, kind: .write) }
  }
}
