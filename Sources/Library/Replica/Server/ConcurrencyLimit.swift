import Raft

/// Limits the requests in flight to one bottleneck, so that they queue there for about `target` at most.
///
/// Queueing delay is latency above the lowest latency seen, as in TCP Vegas. Only the minimum of each round counts, as in CoDel,
/// so a burst that drains is not overload. There is no limit until that minimum exceeds the target and keeps rising; a longer
/// path raises it once and leaves it flat. The limit then starts at the measured throughput times the wanted latency
/// (Little's law), follows the latency, and is lifted when it is no longer reached.
package struct ConcurrencyLimit: Sendable {
  /// How long a round collects samples at least.
  static var roundLength: TimeSpan { .milliseconds(100) }
  /// A round lasts up to ten times as long to collect this many samples, since the minimum of fewer is mostly jitter.
  static let samplesPerRound = 8
  /// After this many rounds a flat latency is the path's own, and a limit that is not reached is lifted.
  static let settlingRounds = 10
  /// After this many rounds in which the limit has no effect on the latency, these requests are not its cause.
  static let futileRounds = 3

  /// The most requests that may be in flight; `Int.max` without overload.
  package private(set) var limit = Int.max
  /// When pacing allows the next request under an active limit.
  package private(set) var nextStart = Instant.zero

  private let target: TimeSpan
  private let floor: Int
  /// The latency without queueing.
  private var base = TimeSpan(nanoseconds: .max)
  private var round = Round(start: .zero)
  private var previousMinimum = TimeSpan.zero
  private var rise: Rise?
  private var reductions: Reductions?
  private var raises = 0
  private var slackRounds = 0

  private struct Round {
    var start: Instant
    var firstSample = Instant.zero
    var samples = 0
    var minimum = TimeSpan(nanoseconds: .max)
    var peakInFlight = 0
    var hasRejection = false
    var wasPaced = false
  }

  /// The rounds above the target whose requests were sent without a limit.
  private struct Rise {
    /// Requests sent before this may have travelled partly on a shorter path, so their latency rises even without a queue.
    var comparableFrom: Instant
    /// The latency that later rounds are compared with, when it was measured, and the completions since.
    var reference: TimeSpan
    var start: Instant
    var completions = 0
    /// The latency after the last increase, whether that was a jump, and the rounds since.
    var plateau = TimeSpan.zero
    var isStep = false
    var flatRounds = 0
    /// When a limit was set on the evidence of a single round, and the requests in flight then.
    var limited: (since: Instant, inFlight: Int)?
  }

  /// Consecutive reductions, with the latency and the limit before the first.
  private struct Reductions {
    var latency: TimeSpan
    var limit: Int
    var count = 0
  }

  /// Makes a limit that never falls below `floor` requests.
  package init(target: TimeSpan, floor: Int) {
    self.target = target
    self.floor = floor
  }

  /// Whether requests are limited.
  package var isActive: Bool { limit != .max }

  /// Records a successful request that was sent at `sent`, as one of `inFlight`.
  @inline(__always)
  package mutating func recordCompletion(sent: Instant, inFlight: Int, at now: Instant) {
    let latency = now - sent
    base = min(base, latency)
    if isActive || latency - base > target { return recordSample(sent: sent, inFlight: inFlight, at: now) }
    // The first round begins with the first slow request, so that overload is noticed as early as possible.
    previousMinimum = latency
    if round.samples > 0 || rise != nil { (round, rise) = (Round(start: now), nil) }
  }

  /// Records that a request is sent under an active limit, and advances ``nextStart``.
  ///
  /// Replies come in batches. Without pacing the whole window would follow them as one batch, and a server's CPU would be idle
  /// while that batch is on the network. The pace is a quarter above the limit's rate, as in Linux TCP, with room for short bursts.
  package mutating func pace(at now: Instant) {
    guard previousMinimum >= base else { return }
    let gap = (base + min(previousMinimum - base, target)) / Int64(limit + limit / 4)
    nextStart = min(max(nextStart, now - max(gap * 4, .milliseconds(10))), now) + gap
    if nextStart > now { round.wasPaced = true }
  }

  /// Sets a limit just above the requests in flight, which doubles in each round without a queue, as in TCP's slow start.
  package mutating func startSlowly(inFlight: Int, at now: Instant) { activate(2 * inFlight, at: now) }

  /// Records that the server rejected one of `inFlight` requests as overloaded.
  package mutating func recordRejection(inFlight: Int) {
    limit = max(floor, min(limit, inFlight - 1))
    round.hasRejection = true
    rise = nil
    slackRounds = 0
  }

  /// The latency to aim for: below the target, so that noise does not cause a reduction in every round.
  private var setPoint: TimeSpan { base + target - target / 4 }

  @inline(never)
  private mutating func recordSample(sent: Instant, inFlight: Int, at now: Instant) {
    if let since = rise?.limited?.since, sent >= since { (round, rise) = (Round(start: since), nil) }
    round.peakInFlight = max(round.peakInFlight, inFlight)
    // What was sent under the previous limit says nothing about this one.
    if isActive, rise == nil, sent < round.start { return }
    if round.samples == 0 { round.firstSample = now }
    round.samples += 1
    round.minimum = min(round.minimum, now - sent)
    guard now - round.firstSample >= Self.roundLength * (round.samples < Self.samplesPerRound ? 10 : 1) else { return }
    let latency = round.minimum
    if !isActive || rise != nil {
      detectOverload(latency, lastSent: sent, at: now)
    } else if latency - base > target {
      reduceLimit(latency)
    } else {
      raiseLimit(latency)
    }
    previousMinimum = latency
    round = Round(start: now)
  }

  private mutating func detectOverload(_ latency: TimeSpan, lastSent: Instant, at now: Instant) {
    var rise = rise.take() ?? Rise(comparableFrom: lastSent + base, reference: latency, start: now)
    rise.completions += round.samples
    rise.flatRounds += 1
    if latency > rise.plateau + target / 2 {
      (rise.plateau, rise.isStep, rise.flatRounds) = (latency, latency - previousMinimum > target / 2, 0)
    }
    let throughput = Double(round.samples) / (now - round.firstSample).seconds
    if let limited = rise.limited {
      if latency - base <= target || rise.flatRounds >= Self.futileRounds {
        // The server kept up with the requests that were sent before the limit, so it was a stall or a longer path.
        if latency - base > target { base = latency }
        return activate(2 * max(limited.inFlight, Int(throughput * latency.seconds)), at: now)
      }
    } else if Double(round.peakInFlight) > max(Double(4 * floor), 3 * throughput * latency.seconds) {
      // Far beyond capacity each further round would admit seconds of work, so the limit comes before the proof.
      activate(Int(throughput * setPoint.seconds), at: now)
      rise.limited = (now, round.peakInFlight)
    } else if lastSent < rise.comparableFrom {
      (rise.reference, rise.start, rise.completions) = (latency, now, 0)
    } else if latency > rise.reference + rise.reference / 2, latency > previousMinimum {
      return activate(Int(Double(rise.completions) / (now - rise.start).seconds * setPoint.seconds), at: now)
    } else if rise.isStep, rise.flatRounds >= Self.settlingRounds {
      base = min(latency, rise.plateau)
      return
    }
    self.rise = rise
  }

  private mutating func activate(_ initial: Int, at now: Instant) {
    limit = max(floor, initial)
    (rise, reductions, raises, slackRounds) = (nil, nil, 0, 0)
    round.start = now
  }

  private mutating func raiseLimit(_ latency: TimeSpan) {
    reductions = nil
    guard round.peakInFlight >= limit || round.wasPaced else {
      slackRounds += 1
      if slackRounds >= Self.settlingRounds { limit = .max }
      return
    }
    slackRounds = 0
    if round.hasRejection { raises = 0 }
    // The probe doubles while it builds no queue, so that a limit that is far too low does not stay so for long.
    let probe = limit + (limit << min(raises, 4)) / 20 + 1
    raises += 1
    // Without a queue the latency says nothing about how much more would fit.
    let estimate = latency - base < target / 4 ? limit * 2 : scale(limit, from: latency)
    limit = min(round.hasRejection ? probe : max(probe, estimate), Int(Int32.max))
  }

  private mutating func reduceLimit(_ latency: TimeSpan) {
    (raises, slackRounds) = (0, 0)
    var series = reductions ?? Reductions(latency: latency, limit: limit)
    if latency < series.latency - target / 8 { series = Reductions(latency: latency, limit: limit) }
    guard series.count < Self.futileRounds else {
      // The path is longer, or others hold the queue. Raising the base no further than to make this latency the set point keeps
      // competing senders from outbidding each other.
      base = base + (latency - setPoint)
      limit = min(limit * 8, series.limit)
      reductions = nil
      return
    }
    series.count += 1
    reductions = series
    limit = max(floor, scale(min(limit, round.peakInFlight), from: latency))
  }

  /// The number in flight that would turn `latency` into the set point, within a factor of two.
  private func scale(_ inFlight: Int, from latency: TimeSpan) -> Int {
    Int(Double(inFlight) * min(2, max(0.5, setPoint.seconds / max(latency.seconds, 1e-9))))
  }
}
