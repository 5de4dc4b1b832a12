import Raft
import RaftNetworkModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// Generates the open-loop arrival times of one site.
///
/// The rate is piecewise constant. An exponential gap is drawn as an area under the rate curve and consumed piece by
/// piece, which is exact for any rates. Equal gaps are counted from the start of the phase, so that rounding errors do
/// not accumulate.
struct ArrivalClock: Sendable {
  private enum Kind: Sendable {
    case none
    case equal(start: Instant, rate: Double, offset: Double, next: Int)
    case exponential(pieces: [Piece], origin: Instant, current: Int)
  }

  /// A rate of this site in operations per nanosecond, from a time since the phase's start on.
  private struct Piece: Sendable {
    var start: TimeSpan
    var rate: Double
  }

  private var kind: Kind
  /// How many operations the last arrival stands for.
  private(set) var weight = 1
  /// Whether the next gap starts at an arbitrary moment, and not at an arrival.
  private var isMidGap = false

  /// Makes the clock of a phase. `resumed` is where a run enters a phase whose start it skipped: equal gaps count from there.
  /// It covers a `fraction` of the operations.
  init(_ arrival: Arrival, phaseStart: Instant, resumed: Instant? = nil, place: SitePlace, fraction: Double = 1) {
    let share = fraction * 1e-9 / Double(place.count)
    switch fraction > 0 ? arrival : .constant(rate: 0) {
    case .closed:
      kind = .none
    case .poisson(let rate):
      kind = .exponential(pieces: [Piece(start: .zero, rate: rate * share)], origin: phaseStart, current: 0)
    case .constant(let rate) where rate > 0:
      kind = .equal(
        start: resumed ?? phaseStart, rate: rate * share, offset: Double(place.index) / Double(place.count), next: 0)
    case .constant:
      kind = .none
    case .trace(let points):
      kind = .exponential(
        pieces: points.map { Piece(start: $0.time, rate: $0.rate * share) }, origin: phaseStart, current: 0)
    }
    if let resumed { _ = skip(.zero, at: resumed) }
  }

  /// Moves a trace forward by `span`. Returns whether the next arrival must be drawn again; at a fixed rate it still holds.
  mutating func skip(_ span: TimeSpan, at now: Instant) -> Bool {
    guard case .exponential(let pieces, let origin, let current) = kind, pieces.last?.start ?? .zero > .zero else {
      return false
    }
    kind = .exponential(pieces: pieces, origin: origin - span, current: current)
    restart(at: now)
    return true
  }

  /// Prepares to draw from `now` on, instead of from the last arrival that was drawn.
  mutating func restart(at now: Instant) {
    isMidGap = true
    guard case .exponential(let pieces, let origin, _) = kind else { return }
    // Binary search from the first piece: drawing the next arrival may have gone past the one that is in force now.
    var (low, high) = (0, pieces.count)
    while high - low > 1 {
      let middle = (low + high) / 2
      if origin + pieces[middle].start <= now { low = middle } else { high = middle }
    }
    kind = .exponential(pieces: pieces, origin: origin, current: low)
  }

  /// Adapts the weight to a rate per nanosecond, and returns whether it has changed. Each change rounds the count, so a weight is
  /// kept until it is too large, or could double.
  @inline(__always)
  private mutating func adaptWeight(to rate: Double, within limit: BundleSizing.Limit) -> Bool {
    guard limit.largest > 1 || weight > 1 else { return false }
    let wanted = limit.weight(at: rate * 1e9)
    guard wanted < weight || wanted >= 2 * weight else { return false }
    (weight, isMidGap) = (wanted, true)
    return true
  }

  /// The sum of the exponential gaps up to the next bundle. A uniform part of the first bundle has already arrived, or each
  /// phase and each skip would lose half a bundle.
  @inline(__always)
  private mutating func drawArea(_ random: inout RandomSource) -> Double {
    guard weight > 1 else { return -log(1 - random.nextUnit()) }
    let missing = exchange(&isMidGap, with: false) ? 1 + Int(random.next(below: UInt64(weight))) : weight
    return random.nextGamma(shape: Double(missing))
  }

  /// The next arrival after the one at `now`, or after the phase's start; `distantFuture` when there is none.
  mutating func next(after now: Instant, limit: BundleSizing.Limit = .single, _ random: inout RandomSource) -> Instant {
    switch kind {
    case .none:
      return .distantFuture
    case .equal(var start, let rate, var offset, var number):
      _ = adaptWeight(to: rate, within: limit)
      if exchange(&isMidGap, with: false) { (start, offset, number) = (now, random.nextUnit(), 0) }
      kind = .equal(start: start, rate: rate, offset: offset, next: number + 1)
      return start.adding((Double(number) + offset) * (Double(weight) / rate))
    case .exponential(let pieces, let origin, var current):
      defer { kind = .exponential(pieces: pieces, origin: origin, current: current) }
      var area = drawArea(&random)
      var time = now
      while current < pieces.count {
        let piece = pieces[current]
        time = max(time, origin + piece.start)
        let end = current + 1 < pieces.count ? origin + pieces[current + 1].start : .distantFuture
        if piece.rate > 0 {
          if adaptWeight(to: piece.rate, within: limit) { area = drawArea(&random) }
          let arrival = time.adding(area / piece.rate)
          if arrival < end { return arrival }
          area = max(0, area - piece.rate * Double((end - time).nanoseconds))
        }
        if end == .distantFuture { return .distantFuture }
        time = end
        current += 1
      }
      return .distantFuture
    }
  }
}

extension Instant {
  /// Adds an exponentially distributed time with the given mean.
  func addingExponential(_ mean: TimeSpan, _ random: inout RandomSource) -> Instant {
    adding(-log(1 - random.nextUnit()) * Double(mean.nanoseconds))
  }

  /// The instant a fractional number of nanoseconds later, rounded to whole ones; `distantFuture` beyond 2^62.
  fileprivate func adding(_ nanoseconds: Double) -> Instant {
    nanoseconds < 0x1p62 ? self + TimeSpan(nanoseconds: Int64(nanoseconds.rounded())) : .distantFuture
  }
}
