import Raft

/// Admission control: limits the requests in flight to one bottleneck, so that they queue for about `target` at most.
///
/// Queueing delay is latency above the lowest latency seen, as in TCP Vegas. Only the minimum of each round counts, as in CoDel,
/// so a burst that drains is not overload. A longer path, jitter and loss raise the latency too, so there is no limit until
///
/// * requests are late, and pile up at more than twice the highest throughput seen (a surge), or
/// * the latency stays above the target, and grows by half again after it had time to settle, or
/// * very many requests pile up before the first completes, or
/// * the caller reports a rejection, a collapse or a backlog.
///
/// The limit starts at the measured throughput times the desired latency (Little's law), adapts to the latency, and is
/// lifted when it is no longer reached.
package struct ConcurrencyLimit: Sendable {
  /// How long a round collects samples.
  static var roundLength: TimeSpan { .milliseconds(100) }
  /// The interval over which throughput is measured.
  static var windowLength: TimeSpan { .milliseconds(500) }
  /// After this many rounds, a flat latency is attributed to the path, and a limit that is not reached is lifted.
  static let settlingRounds = 10
  /// Just above capacity a queue grows in steps, with plateaus of up to about this length.
  static var longestPlateau: TimeSpan { .seconds(30) }
  /// How long a server may need to reach the throughput of those it replaces: an election, and TCP's slow start.
  static var takeoverTime: TimeSpan { .seconds(10) }
  /// The number of consecutive rounds that rules out noise.
  static let conclusiveRounds = 3
  /// The maximum number of requests that may accumulate for longer than a window before the first one completes.
  static let untriedLimit = 1_024

  /// The most requests that may be in flight; `Int.max` without overload.
  package private(set) var limit = Int.max
  /// When pacing allows the next request under an active limit.
  package private(set) var nextStart = Instant.zero
  /// The highest throughput seen, in completions per second.
  package private(set) var peakThroughput = 0.0

  private let target: TimeSpan
  private let floor: Int
  private let weight: Int
  /// By how many operations the floor and the limit were rounded up to whole bundles. The limit grows in operations, or it
  /// would skip the first rounds of its slow start.
  private let floorRounding: Int
  private var rounding = 0
  private let waitsForOthers: Bool
  /// The latency without queueing.
  private var base = TimeSpan(nanoseconds: .max)
  /// The base before a plateau was attributed to a longer path, and until when a growing queue restores it.
  private var formerBase = (latency: TimeSpan.zero, until: Instant(nanoseconds: .min))
  /// Set while the base may include queueing delay: its value before the last attempt to drain the queue.
  private var suspectBase: TimeSpan?
  private var isProbingBase = false
  private var round = Round(start: .zero)
  private var previousMinimum = TimeSpan.zero
  private var window = Window(start: .zero)
  /// The send time of the last request that completed on time or was sent under light load, and the number in flight at
  /// that point.
  private var calm = (sent: Instant.zero, inFlight: 0)
  /// A throughput that is temporarily trusted although it was measured elsewhere.
  private var expected = (throughput: 0.0, until: Instant.zero)
  private var rise: Rise?
  /// When the limit was set, while the requests sent before are still completing.
  private var drainingSince: Instant?
  private var reductions: Reductions?
  private var raises = 0
  private var slackRounds = 0
  private var roundsWithoutQueue = 0

  private struct Round {
    var start: Instant
    var end = Instant.distantFuture
    var minimum = TimeSpan(nanoseconds: .max)
    var sentOfMinimum = Instant.zero
    var peakInFlight = 0
    var hasRejection = false
    var wasPaced = false
  }

  private struct Window {
    var start: Instant
    var completions = 0
    var firstSent = Instant.zero
    var lastSent = Instant.zero
  }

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

  /// Consecutive reductions, with the latency and the limit before the first.
  private struct Reductions {
    var latency: TimeSpan
    var limit: Int
    var count = 0
  }

  /// Creates a limit that never falls below `floor` requests.
  ///
  /// If the requests also wait in a queue that only other senders fill (`waitsForOthers`), their latency does not
  /// reduce the limit below the number that the server recently completed within the target time: so few requests
  /// cannot be the cause.
  ///
  /// In a simulation each request may stand for `weight` operations. `floor` counts operations, and the limit requests.
  package init(target: TimeSpan, floor: Int, waitsForOthers: Bool = false, weight: Int = 1) {
    self.waitsForOthers = waitsForOthers
    self.target = target
    self.weight = weight
    self.floor = (floor + weight - 1) / weight
    floorRounding = self.floor * weight - floor
  }

  /// Whether requests are limited.
  package var isActive: Bool { limit != .max }

  /// The limit for requests that may only use spare capacity. It exceeds the floor only after several rounds without a
  /// queue, and leaves headroom for other requests.
  package var spareLimit: Int { roundsWithoutQueue >= Self.conclusiveRounds ? max(floor, limit - limit / 4) : floor }

  /// Records a successful request that was sent at `sent`, as one of `inFlight`.
  @inline(__always)
  package mutating func recordCompletion(sent: Instant, inFlight: Int, at now: Instant) {
    let latency = now - sent
    base = min(base, latency)
    if latency - base <= target { calm = (max(calm.sent, sent), inFlight) }
    if window.completions > 0, now - window.start >= Self.windowLength { endWindow(at: now) }
    if window.completions == 0 { window = Window(start: now, firstSent: sent) }
    window.lastSent = sent
    window.completions += 1
    if isActive || latency - base > target { return recordSample(sent: sent, inFlight: inFlight, at: now) }
    previousMinimum = latency
    if round.end != .distantFuture || rise != nil { (round, rise) = (Round(start: now), nil) }
  }

  /// Records that a request is sent, as one of `inFlight`. This paces requests, and detects a surge even if no reply arrives.
  @inline(__always)
  package mutating func recordSend(inFlight: Int, at now: Instant) {
    guard !isActive else { return pace(at: now) }
    guard base.nanoseconds != .max else {
      // Nothing is known about a server that has yet to complete a request, as during the first election.
      if inFlight <= few { calm = (now, inFlight) }
      let age = now - calm.sent
      let usual = calm.inFlight + Int(2 * provenThroughput(at: now) * age.seconds)
      if inFlight > max(Self.untriedLimit / weight, usual), age > Self.windowLength { activate(inFlight, at: now) }
      return
    }
    if Double(inFlight) > Double(few) + 2 * peakThroughput * base.seconds { return detectSurge(inFlight, at: now) }
    calm = (now, inFlight)
  }

  /// Keeps requests limited while a backlog waits. A new limit is just above the requests in flight and doubles in each round
  /// without a queue, as in TCP's slow start.
  package mutating func holdBacklog(inFlight: Int, at now: Instant) {
    slackRounds = 0
    guard !isActive else { return }
    activate(inFlight + floor, at: now)
    drainingSince = nil
  }

  /// Expects a load that other servers sustained at this rate, so that it is not treated as a surge.
  package mutating func expect(throughput: Double, at now: Instant) { expected = (throughput, now + Self.takeoverTime) }

  /// Resets the limit and all latencies, because the path has changed or the server has been idle for a long time.
  package mutating func restart(inFlight: Int, at now: Instant) {
    let old = self
    self = ConcurrencyLimit(
      target: target, floor: floor * weight - floorRounding, waitsForOthers: waitsForOthers, weight: weight)
    (peakThroughput, expected, calm) = (old.peakThroughput, old.expected, (now, inFlight))
    if inFlight > few { suspectBase = base }
  }

  /// Records that the server rejected one of `inFlight` requests as overloaded.
  package mutating func recordRejection(inFlight: Int) {
    limit = max(floor, min(limit, inFlight - 1))
    round.hasRejection = true
    rise = nil
    slackRounds = 0
  }

  /// Records that one of `inFlight` requests timed out under an active limit. Without completions, nothing else would
  /// lower the limit.
  package mutating func recordTimeout(inFlight: Int) { limit = max(floor, min(limit, inFlight) - 1) }

  /// Records that replies come too late to be measured. The limit starts over from its floor.
  package mutating func recordCollapse(at now: Instant) { activate(floor, at: now) }

  /// Up to this many requests in flight never count as overload, however slow they are.
  private var few: Int { 4 * floor }

  /// The latency to aim for: below the target, so that noise does not cause a reduction in every round.
  private var setPoint: TimeSpan { base + target - target / 4 }

  /// The completions per second in the current window. As in BBR, a burst of replies counts at the rate at which it was sent.
  private func throughput(at now: Instant) -> Double {
    Double(window.completions) / max(now - window.start, window.lastSent - window.firstSent, Self.roundLength).seconds
  }

  @inline(never)
  private mutating func endWindow(at now: Instant) {
    peakThroughput = max(peakThroughput, throughput(at: now))
    // Shares of a bottleneck vary from moment to moment, so the whole drain is one window.
    if drainingSince == nil { window = Window(start: now) }
  }

  private func provenThroughput(at now: Instant) -> Double {
    now < expected.until ? max(peakThroughput, expected.throughput) : peakThroughput
  }

  /// Activates the limit before overload is confirmed: far beyond capacity, each further round would admit seconds of
  /// work.
  private mutating func detectSurge(_ inFlight: Int, at now: Instant) {
    let age = now - calm.sent
    let peak = provenThroughput(at: now)
    // The first replies say little about throughput and jitter.
    guard age - base > (peak > 0 ? target : max(target, base)) else { return }
    let proven = peak > 0 ? peak : throughput(at: now)
    guard Double(inFlight - calm.inFlight - few) > 2 * proven * (base + age).seconds else { return }
    activate(Int(max(proven, throughput(at: now)) * setPoint.seconds), at: now)
  }

  /// Replies come in batches. Without pacing the whole window would follow them as one batch, and a server's CPU would
  /// be idle while that batch is on the network. The pacing rate is 25% above the limit's rate, as in Linux TCP, and
  /// allows short bursts.
  private mutating func pace(at now: Instant) {
    guard previousMinimum >= base else { return }
    let gap = (base + min(previousMinimum - base, target)) / Int64(limit + limit / 4)
    nextStart = min(max(nextStart, now - max(gap * 4, .milliseconds(10))), now) + gap
    if nextStart > now { round.wasPaced = true }
  }

  @inline(never)
  private mutating func recordSample(sent: Instant, inFlight: Int, at now: Instant) {
    if let since = drainingSince {
      if sent >= since {
        drainingSince = nil
      } else if now - sent - base <= target {
        // The server has kept up with the requests that were sent before the limit.
        (limit, drainingSince) = (max(limit, inFlight + floor), nil)
      } else if !round.hasRejection {
        limit = max(floor, Int(throughput(at: now) * setPoint.seconds))
      }
    }
    // Ignore samples that were sent under the previous limit.
    if isActive, sent < round.start { return }
    round.peakInFlight = max(round.peakInFlight, inFlight)
    if now - sent < round.minimum { (round.minimum, round.sentOfMinimum) = (now - sent, sent) }
    if round.end == .distantFuture { round.end = now + Self.roundLength }
    guard now >= round.end else { return }
    let latency = round.minimum
    roundsWithoutQueue = latency - base < target / 4 ? roundsWithoutQueue + 1 : 0
    if !isActive {
      detectSurge(inFlight, at: now)
      if !isActive { detectGrowth(latency, sent: round.sentOfMinimum, at: now) }
    } else if latency - base > target {
      reduceLimit(latency)
    } else if let suspectBase, isProbingBase || roundsWithoutQueue == 0 {
      probeBase(latency, previous: suspectBase)
    } else if inFlight <= limit {
      raiseLimit(latency)
    }
    previousMinimum = latency
    round = Round(start: now)
  }

  private mutating func detectGrowth(_ latency: TimeSpan, sent: Instant, at now: Instant) {
    var rise = rise.take() ?? Rise(comparableFrom: sent + base)
    rise.flatRounds += 1
    if latency > rise.plateau + target / 2 {
      (rise.plateau, rise.isStep, rise.flatRounds) = (latency, latency - previousMinimum > target / 2, 0)
    } else if rise.isStep, rise.flatRounds >= Self.settlingRounds {
      formerBase = (provenBase(at: now), now + Self.longestPlateau)
      base = min(latency, rise.plateau)
      return
    }
    if sent < rise.comparableFrom + Self.windowLength { rise.reference = max(rise.reference, latency) }
    if rise.first == nil, sent >= rise.comparableFrom { rise.first = (sent, latency) }
    // At k times the capacity, each second of requests adds k - 1 seconds of delay. Beyond k = 3 there is no time to
    // wait for the reference.
    let isSteep = rise.first.map { latency - $0.latency > max($0.latency / 2, (sent - $0.sent) * 2) } ?? false
    let isGrowing = round.peakInFlight > few && (isSteep || latency > rise.reference + rise.reference / 2)
    rise.newHighs = isGrowing ? rise.newHighs + (latency > rise.highest ? 1 : 0) : 0
    rise.highest = max(rise.highest, latency)
    guard rise.newHighs > Self.conclusiveRounds else { return self.rise = rise }
    // The limit would preserve a queue that is part of the base.
    base = provenBase(at: now)
    activate(Int(throughput(at: now) * setPoint.seconds), at: now)
  }

  private func provenBase(at now: Instant) -> TimeSpan { now < formerBase.until ? min(base, formerBase.latency) : base }

  private mutating func activate(_ initial: Int, at now: Instant) {
    (limit, rounding) = (max(floor, initial), floorRounding)
    (rise, reductions, raises, slackRounds, roundsWithoutQueue) = (nil, nil, 0, 0, 0)
    (round, window, drainingSince) = (Round(start: now), Window(start: now), now)
  }

  /// A base that was measured behind a backlog includes its queue, and the limit would keep that queue for ever. As in BBR's
  /// ProbeRTT, the limit drops below what the base implies until the latency stops falling.
  private mutating func probeBase(_ latency: TimeSpan, previous: TimeSpan) {
    isProbingBase = base < previous - target / 8
    suspectBase = isProbingBase ? base : nil
    let withoutQueue = Double(min(limit, round.peakInFlight)) * base.seconds / max(latency.seconds, 1e-9)
    limit = isProbingBase ? max(floor, Int(withoutQueue * 0.75)) : limit + limit / 3
  }

  private mutating func raiseLimit(_ latency: TimeSpan) {
    reductions = nil
    guard round.peakInFlight >= limit - limit / 4 || round.wasPaced else {
      slackRounds += 1
      if slackRounds >= Self.settlingRounds { limit = .max }
      return
    }
    slackRounds = 0
    if round.hasRejection { raises = 0 }
    let current = limit * weight - rounding
    // The probe starts to double if it builds no queue, so that a limit that is far too low does not stay so for long.
    let probe = current + (current << min(max(raises - Self.conclusiveRounds, 0), 4)) / 20 + 1
    // Without a queue the latency says nothing about how much more would fit.
    let estimate = round.peakInFlight < limit ? 0 : roundsWithoutQueue > 0 ? current * 2 : scale(current, from: latency)
    raises = estimate > probe ? 0 : raises + 1
    let raised = min(round.hasRejection ? probe : max(probe, estimate), Int(Int32.max))
    limit = (raised + weight - 1) / weight
    rounding = limit * weight - raised
  }

  private mutating func reduceLimit(_ latency: TimeSpan) {
    (raises, slackRounds) = (0, 0)
    var series = reductions ?? Reductions(latency: latency, limit: limit)
    if latency < series.latency - target / 8 { series = Reductions(latency: latency, limit: limit) }
    guard series.count < Self.conclusiveRounds else {
      // The path is longer, or other senders fill the queue. Raising the base only until this latency is the set point
      // keeps competing senders from outbidding each other.
      base = base + (latency - setPoint)
      limit = min(limit * 8, series.limit)
      reductions = nil
      return
    }
    series.count += 1
    reductions = series
    let blameless = waitsForOthers ? min(limit, Int(peakThroughput * (setPoint - base).seconds)) : 0
    limit = max(floor, blameless, scale(min(limit, round.peakInFlight), from: latency))
    // The server may have become slower.
    if limit == blameless { peakThroughput *= 15 / 16 }
  }

  /// The number in flight that would turn `latency` into the set point, within a factor of two.
  private func scale(_ inFlight: Int, from latency: TimeSpan) -> Int {
    Int(Double(inFlight) * min(2, max(0.5, setPoint.seconds / max(latency.seconds, 1e-9))))
  }
}
