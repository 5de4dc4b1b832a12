import Raft

/// The outages of a run, and the times that they add up to after the warm-up.
struct OutageTotals: Sendable {
  typealias Interval = OutageDetector.Interval

  private struct Outage: Sendable {
    var interval: Interval
    var kind: OutageKind
    var group: Int
  }

  private let clock: RunClock
  private let aftermath: TimeSpan
  private var ofGroups: [Outage] = []
  private var bySite: [[Outage]]

  init(sites: Int, aftermath: TimeSpan, clock: RunClock) {
    (self.clock, self.aftermath, bySite) = (clock, aftermath, Array(repeating: [], count: sites))
  }

  /// `site` is nil for an outage of the whole group.
  mutating func add(_ interval: Interval, kind: OutageKind, group: Int, site: Int?) {
    let outage = Outage(interval: interval, kind: kind, group: group)
    if let site { bySite[site].append(outage) } else { ofGroups.append(outage) }
  }

  /// The times in which some group had an outage, as disjoint intervals.
  func intervals(after warmup: Instant) -> [Interval] { Self.union(ofGroups.map(\.interval), after: warmup) }

  func overall(after warmup: Instant) -> Summary.Unavailability { unavailability(ofGroups, after: warmup) }

  func sites(_ names: [String], after warmup: Instant) -> [Summary.Site] {
    zip(names, bySite).map { name, outages in
      let alone = covered(outages.flatMap(partsAlone), after: warmup)
      return Summary.Site(name: name, unavailable: unavailability(outages, after: warmup), alone: alone)
    }
  }

  /// The long parts of a site's outage in which its group had none of that kind.
  private func partsAlone(_ outage: Outage) -> [Interval] {
    guard outage.interval.length > aftermath else { return [] }
    var (parts, start) = ([Interval](), outage.interval.start)
    // Those of one group and kind are in order.
    for other in ofGroups where other.group == outage.group && other.kind == outage.kind {
      guard other.interval.end > start, other.interval.start < outage.interval.end else { continue }
      parts.append(Interval(start: start, end: other.interval.start))
      start = other.interval.end
    }
    return (parts + [Interval(start: start, end: outage.interval.end)]).filter { $0.length > aftermath }
  }

  private func unavailability(_ outages: [Outage], after warmup: Instant) -> Summary.Unavailability {
    func time(_ kinds: OutageKind...) -> TimeSpan {
      covered(outages.filter { kinds.contains($0.kind) }.map(\.interval), after: warmup)
    }
    return Summary.Unavailability(reads: time(.read), writes: time(.write), any: time(.read, .write))
  }

  /// The weighted time that intervals cover, each moment counted once.
  private func covered(_ intervals: [Interval], after warmup: Instant) -> TimeSpan {
    Self.union(intervals, after: warmup).reduce(.zero) { $0 + (clock.weighted($1.end) - clock.weighted($1.start)) }
  }

  private static func union(_ intervals: [Interval], after warmup: Instant) -> [Interval] {
    var pieces: [Interval] = []
    var reached = warmup
    for interval in intervals.sorted(by: { ($0.start, $0.end) < ($1.start, $1.end) }) where interval.end > reached {
      pieces.append(Interval(start: max(interval.start, reached), end: interval.end))
      reached = interval.end
    }
    return pieces
  }
}
