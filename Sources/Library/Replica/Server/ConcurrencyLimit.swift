import Raft

/// Limits the requests in flight to one bottleneck, so that they queue there for about `target` at most.
///
/// Queueing delay is latency above the lowest latency seen, as in TCP Vegas. Only the minimum of each round counts, as in CoDel,
/// so a burst that drains is not overload. There is no limit until that minimum exceeds the target and keeps rising; a longer
/// path raises it once and leaves it flat. The limit then starts at the measured throughput times the wanted latency
/// (Little's law), follows the latency, and is lifted when it is no longer reached.
package struct ConcurrencyLimit: Sendable {
  /// How long a round collects samples.
  static var roundLength: TimeSpan { .milliseconds(100) }
  /// After this many rounds a flat latency is the path's own, and a limit that is not reached is lifted.
  static let settlingRounds = 10
  /// After this many reductions in a row without effect, the latency is not caused by these requests.
  static let futileReductions = 3

  /// The most requests that may be in flight; `Int.max` without overload.
  package private(set) var limit = Int.max

  private let target: TimeSpan
  private let floor: Int
  /// The latency without queueing.
  private var base = TimeSpan(nanoseconds: .max)
  private var round = Round(start: .zero)
  private var previousMinimum = TimeSpan.zero
  private var rise: Rise?
  private var reductions: Reductions?
  private var slackRounds = 0
  private var nextStart = Instant.zero

  private struct Round {
    var start: Instant
    var end = Instant.distantFuture
    var minimum = TimeSpan(nanoseconds: .max)
    var completions = 0
    var peakInFlight = 0
    var hasRejection = false
    var wasPaced = false
  }

  /// The rounds since the latency exceeded the target, while there is no limit.
  private struct Rise {
    var start: Instant
    var latency: TimeSpan
    var isStep: Bool
    var rounds = 0
    var completions = 0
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

  /// Whether overload was detected and has not ended.
  package var isActive: Bool { limit != .max }

  /// Records a successful request that was sent at `sent`, as one of `inFlight`.
  @inline(__always)
  package mutating func recordCompletion(sent: Instant, inFlight: Int, at now: Instant) {
    round.completions += 1
    round.peakInFlight = max(round.peakInFlight, inFlight)
    // What was sent under the previous limit says nothing about this one.
    if isActive, sent < round.start { return }
    round.minimum = min(round.minimum, now - sent)
    if round.end == .distantFuture { round.end = now + Self.roundLength }
    if now >= round.end { endRound(at: now) }
  }

  /// Records that a request is sent under an active limit, and returns when the next one may be.
  ///
  /// Replies come in batches. Without pacing the whole window would follow them as one batch, and a server's CPU would be idle
  /// while that batch is on the network. The pace is a quarter above the limit's rate, as in Linux TCP, with room for short bursts.
  package mutating func pace(at now: Instant) -> Instant {
    let gap = (base + min(previousMinimum - base, target)) / Int64(limit + limit / 4)
    nextStart = min(max(nextStart, now - max(gap * 4, .milliseconds(10))), now) + gap
    if nextStart > now { round.wasPaced = true }
    return nextStart
  }

  /// Keeps an active limit from being lifted: it is not reached only because something else holds requests back.
  package mutating func keepActive() { slackRounds = 0 }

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
  private mutating func endRound(at now: Instant) {
    let latency = round.minimum
    base = min(base, latency)
    let isQueueing = latency - base > target
    switch (isActive, isQueueing) {
    case (false, false): rise = nil
    case (false, true): detectOverload(latency, at: now)
    case (true, false): raiseLimit(latency)
    case (true, true): reduceLimit(latency)
    }
    previousMinimum = latency
    round = Round(start: now)
  }

  private mutating func detectOverload(_ latency: TimeSpan, at now: Instant) {
    guard var rise = rise.take() else {
      // Far beyond capacity each further round would admit seconds of work. It shows in far more requests in flight than this
      // throughput and latency account for.
      let throughput = Double(round.completions) / (now - (round.end - Self.roundLength)).seconds
      if Double(round.peakInFlight) > max(Double(4 * floor), 3 * throughput * latency.seconds) {
        return activate(throughput: throughput)
      }
      rise = Rise(start: now, latency: latency, isStep: latency - previousMinimum > target / 2)
      return
    }
    rise.rounds += 1
    rise.completions += round.completions
    if latency > rise.latency + target / 2, latency > previousMinimum {
      activate(throughput: Double(rise.completions) / (now - rise.start).seconds)
    } else if rise.isStep, rise.rounds >= Self.settlingRounds {
      base = min(latency, rise.latency)
    } else {
      self.rise = rise
    }
  }

  private mutating func activate(throughput: Double) {
    limit = max(floor, Int(throughput * setPoint.seconds))
    slackRounds = 0
  }

  private mutating func raiseLimit(_ latency: TimeSpan) {
    reductions = nil
    guard round.peakInFlight >= limit || round.wasPaced else {
      slackRounds += 1
      if slackRounds >= Self.settlingRounds { limit = .max }
      return
    }
    slackRounds = 0
    let probe = limit + limit / 20 + 1
    // Without a queue the latency says nothing about how much more would fit.
    let estimate = latency - base < target / 4 ? limit * 2 : scale(limit, from: latency)
    limit = round.hasRejection ? probe : max(probe, estimate)
  }

  private mutating func reduceLimit(_ latency: TimeSpan) {
    slackRounds = 0
    var series = reductions ?? Reductions(latency: latency, limit: limit)
    if latency < series.latency - target / 8 { series = Reductions(latency: latency, limit: limit) }
    guard series.count < Self.futileReductions else {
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
