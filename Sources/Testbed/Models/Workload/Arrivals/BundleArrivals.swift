import Raft

/// The arrivals of a weighted open loop at one site: every k-th read, merged with every k-th write.
///
/// Counts are then as noisy as without weights. Poisson arrivals of bundles would have k times the variance, and k times the queues.
struct BundleArrivals: Sendable {
  private var reads: ArrivalClock
  private var writes: ArrivalClock
  /// The next arrival of each stream; nil if it is yet to be drawn.
  private var nextRead: Instant?
  private var nextWrite: Instant?
  /// Whether the arrival that was returned last is a bundle of reads.
  private(set) var isRead = true
  /// Its weight.
  var weight: Int { isRead ? reads.weight : writes.weight }

  init(_ phase: LoadPhase, phaseStart: Instant, resumed: Instant?, place: SitePlace) {
    func clock(ofReads: Bool) -> ArrivalClock {
      ArrivalClock(
        phase.arrival, phaseStart: phaseStart, resumed: resumed, place: place,
        fraction: phase.mix.fraction(ofReads: ofReads))
    }
    (reads, writes) = (clock(ofReads: true), clock(ofReads: false))
  }

  /// Discards the arrivals that were drawn, because their weights may be too large now.
  mutating func restart(at now: Instant) {
    reads.restart(at: now)
    writes.restart(at: now)
    (nextRead, nextWrite) = (nil, nil)
  }

  /// See ``ArrivalClock/skip(_:at:)``.
  mutating func skip(_ span: TimeSpan, at now: Instant) -> Bool {
    let moved = (reads.skip(span, at: now), writes.skip(span, at: now))
    guard moved.0 || moved.1 else { return false }
    (nextRead, nextWrite) = (nil, nil)
    return true
  }

  /// See ``ArrivalClock/next(after:limit:_:)``.
  mutating func next(after now: Instant, _ sizing: BundleSizing, _ random: inout RandomSource) -> Instant {
    let read = nextRead ?? reads.next(after: now, limit: sizing.limit(isRead: true, at: now), &random)
    let write = nextWrite ?? writes.next(after: now, limit: sizing.limit(isRead: false, at: now), &random)
    isRead = read <= write
    (nextRead, nextWrite) = isRead ? (nil, write) : (read, nil)
    return min(read, write)
  }
}
