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

  init(_ phase: LoadPhase, weights: OperationWeights, phaseStart: Instant, resumed: Instant?, place: SitePlace) {
    func clock(ofReads: Bool, weight: Int) -> ArrivalClock {
      ArrivalClock(
        phase.arrival, phaseStart: phaseStart, resumed: resumed, place: place,
        fraction: phase.mix.fraction(ofReads: ofReads), weight: weight)
    }
    reads = clock(ofReads: true, weight: weights.read)
    writes = clock(ofReads: false, weight: weights.write)
  }

  /// See ``ArrivalClock/skip(_:at:)``.
  mutating func skip(_ span: TimeSpan, at now: Instant) -> Bool {
    let moved = (reads.skip(span, at: now), writes.skip(span, at: now))
    guard moved.0 || moved.1 else { return false }
    (nextRead, nextWrite) = (nil, nil)
    return true
  }

  /// See ``ArrivalClock/next(after:_:)``.
  mutating func next(after now: Instant, _ random: inout RandomSource) -> Instant {
    let read = nextRead ?? reads.next(after: now, &random)
    let write = nextWrite ?? writes.next(after: now, &random)
    isRead = read <= write
    (nextRead, nextWrite) = isRead ? (nil, write) : (read, nil)
    return min(read, write)
  }
}
