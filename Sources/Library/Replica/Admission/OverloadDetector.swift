import Raft

/// Decides when requests need a limit, and which one to start with.
///
/// A longer path, jitter and loss raise the latency just as a queue does, so there is no limit until
///
/// * requests are late, and pile up at more than twice the highest throughput seen (a surge), or
/// * the latency stays above the target, and grows by half again after it had time to settle, or
/// * very many requests pile up before the first completes.
struct OverloadDetector: Sendable {
  /// Just above capacity a queue grows in steps, with plateaus of up to about this length.
  private static var longestPlateau: TimeSpan { .seconds(30) }
  /// How long a server may need to reach the throughput of those it replaces: an election, and TCP's slow start.
  private static var takeoverTime: TimeSpan { .seconds(10) }

  /// The maximum number of requests that may accumulate for longer than a window before the first one completes.
  private static var untried: Int { 1_024 }

  /// The weight of the latest bundle.
  var weight = 1
  private let floor: Int
  /// The send time of the last request that completed on time or was sent under light load, and the number in flight at
  /// that point.
  private var calm = (sent: Instant.zero, inFlight: 0)
  private var rise: Rise?
  /// The base before a plateau was attributed to a longer path, and until when a growing queue restores it.
  private var formerBase = (latency: TimeSpan.zero, until: Instant(nanoseconds: .min))
  /// A throughput that is temporarily trusted although it was measured elsewhere.
  private var expected = (throughput: 0.0, until: Instant.zero)

  /// The rounds since the latency exceeded the target, while there is no limit.
  private struct Rise {
    /// Requests sent before this may have travelled partly on a shorter path, so their latency rises even without a queue.
    var comparableFrom: Instant
    /// The first round after that.
    var first: (sent: Instant, latency: TimeSpan)?
    /// The highest latency up to one window later, which includes the jitter of a new path.
    var reference = TimeSpan.zero
    /// The highest latency, and how often it has risen since the latency indicates a growing queue.
    var highest = TimeSpan.zero
    var newHighs = 0
    /// The latency after the last increase, whether that was a jump, and the rounds since.
    var plateau = TimeSpan.zero
    var isStep = false
    var flatRounds = 0
  }

  init(_ floor: LimitController.Floor) { self.floor = floor.requests }

  /// Up to this many requests in flight never count as overload, however slow they are.
  @inline(__always)
  var few: Int { 4 * max(floor, weight) }

  var isRising: Bool { rise != nil }

  mutating func endRise() { rise = nil }

  mutating func expect(throughput: Double, at now: Instant) { expected = (throughput, now + Self.takeoverTime) }

  /// Forgets all latencies.
  mutating func restart(inFlight: Int, at now: Instant) { (calm, rise, formerBase.until) = ((now, inFlight), nil, now) }

  @inline(__always)
  mutating func recordTimelyCompletion(sent: Instant, inFlight: Int) { calm = (max(calm.sent, sent), inFlight) }

  /// Returns a limit if requests pile up, even if no reply arrives.
  @inline(__always)
  mutating func recordSend(inFlight: Int, _ path: PathEstimate, at now: Instant) -> Int? {
    guard path.base.nanoseconds != .max else {
      // Nothing is known about a server that has yet to complete a request, as during the first election.
      if inFlight <= few { calm = (now, inFlight) }
      let age = now - calm.sent
      let usual = calm.inFlight + Int(2 * provenThroughput(path, at: now) * age.seconds)
      return inFlight > max(Self.untried, usual) && age > PathEstimate.windowLength ? inFlight : nil
    }
    if Double(inFlight) > Double(few) + 2 * path.peakThroughput * path.base.seconds {
      return detectSurge(inFlight, path, at: now)
    }
    calm = (now, inFlight)
    return nil
  }

  /// Returns a limit if a round of late requests shows overload.
  mutating func endRound(_ round: LatencyRound, inFlight: Int, _ path: inout PathEstimate, at now: Instant) -> Int? {
    detectSurge(inFlight, path, at: now) ?? detectGrowth(round, &path, at: now)
  }

  /// Does not wait until overload is confirmed: far beyond capacity, each further round would admit seconds of work.
  private func detectSurge(_ inFlight: Int, _ path: PathEstimate, at now: Instant) -> Int? {
    let (age, peak) = (now - calm.sent, provenThroughput(path, at: now))
    // The first replies say little about throughput and jitter.
    guard age - path.base > (peak > 0 ? path.target : max(path.target, path.base)) else { return nil }
    let proven = peak > 0 ? peak : path.throughput(at: now)
    guard Double(inFlight - calm.inFlight - few) > 2 * proven * (path.base + age).seconds else { return nil }
    return path.inFlight(at: max(proven, path.throughput(at: now)))
  }

  private mutating func detectGrowth(_ round: LatencyRound, _ path: inout PathEstimate, at now: Instant) -> Int? {
    let (latency, sent, step) = (round.latency, round.sent, path.target / 2)
    let provenBase = now < formerBase.until ? min(path.base, formerBase.latency) : path.base
    var rise = rise.take() ?? Rise(comparableFrom: sent + path.base)
    rise.flatRounds += 1
    if latency > rise.plateau + step {
      (rise.plateau, rise.isStep, rise.flatRounds) = (latency, latency - path.latest > step, 0)
    } else if rise.isStep, rise.flatRounds >= LatencyRound.settling {
      formerBase = (provenBase, now + Self.longestPlateau)
      path.base = min(latency, rise.plateau)
      return nil
    }
    if sent < rise.comparableFrom + PathEstimate.windowLength { rise.reference = max(rise.reference, latency) }
    if rise.first == nil, sent >= rise.comparableFrom { rise.first = (sent, latency) }
    // At k times the capacity, each second of requests adds k - 1 seconds of delay. Beyond k = 3 there is no time to
    // wait for the reference.
    let isSteep = rise.first.map { latency - $0.latency > max($0.latency / 2, (sent - $0.sent) * 2) } ?? false
    let isGrowing = round.peakInFlight > few && (isSteep || latency > rise.reference + rise.reference / 2)
    rise.newHighs = isGrowing ? rise.newHighs + (latency > rise.highest ? 1 : 0) : 0
    rise.highest = max(rise.highest, latency)
    self.rise = rise
    guard rise.newHighs > LatencyRound.conclusive else { return nil }
    // The limit would preserve a queue that is part of the base.
    path.base = provenBase
    return path.inFlight(at: path.throughput(at: now))
  }

  private func provenThroughput(_ path: PathEstimate, at now: Instant) -> Double {
    now < expected.until ? max(path.peakThroughput, expected.throughput) : path.peakThroughput
  }
}
