import Raft

/// Adapts a limit to the latency, from the detection of an overload until the limit is no longer reached.
struct LimitController: Sendable {
  /// The lowest limit.
  struct Floor: Sendable {
    let requests: Int
    /// See ``ConcurrencyLimit/init(target:floor:waitsForOthers:)``.
    let waitsForOthers: Bool
  }

  private enum Phase: Sendable {
    /// The requests that were sent before the limit are still completing.
    case draining(since: Instant)
    case probingBase
    /// With the number of consecutive small steps.
    case raising(Int)
    /// With the highest latency since the reductions last had an effect, the limit at that time, and their number.
    case reducing(latency: TimeSpan, limit: Int, count: Int)
  }

  private(set) var limit: Int
  private let floor: Floor
  private var phase: Phase
  private var slackRounds = 0
  private var roundsWithoutQueue = 0
  private var spare = 0

  /// `drainingSince` is nil if the requests in flight are no overload.
  init(limit: Int, _ floor: Floor, drainingSince: Instant?) {
    (self.limit, self.floor) = (max(floor.requests, limit), floor)
    phase = drainingSince.map { .draining(since: $0) } ?? .raising(0)
  }

  var isDraining: Bool { if case .draining = phase { true } else { false } }
  var isNeeded: Bool { slackRounds < LatencyRound.settling }
  var spareLimit: Int { max(floor.requests, min(spare, limit - limit / 4)) }

  /// Keeps the limit from being lifted.
  mutating func hold() { slackRounds = 0 }

  mutating func lower(to most: Int) { limit = max(floor.requests, min(limit, most)) }

  mutating func raise(to least: Int) { limit = max(limit, least) }

  /// Follows the throughput while the queue from before the limit drains.
  mutating func recordCompletion(
    sent: Instant, inFlight: Int, _ round: LatencyRound, _ path: PathEstimate, at now: Instant
  ) {
    guard case .draining(let since) = phase else { return }
    if sent >= since {
      phase = .raising(0)
    } else if !path.isLate(now - sent) {
      // The server has kept up with the requests that were sent before the limit.
      (limit, phase) = (max(limit, inFlight + floor.requests), .raising(0))
    } else if !round.hasRejection {
      limit = max(floor.requests, path.inFlight(at: path.throughput(at: now)))
    }
  }

  mutating func endRound(_ round: LatencyRound, inFlight: Int, _ path: inout PathEstimate) {
    roundsWithoutQueue = round.latency - path.base < path.target / 4 ? roundsWithoutQueue + 1 : 0
    adaptSpare(after: round)
    let isProbing = if case .probingBase = phase { true } else { false }
    if path.isLate(round.latency) {
      reduce(after: round, &path)
    } else if isProbing || (path.isBaseSuspect && roundsWithoutQueue == 0) {
      probeBase(after: round, &path)
    } else if inFlight <= limit {
      raise(after: round, path)
    }
  }

  /// It moves in steps. If it jumped between the floor and its bound, each jump would be a burst that builds the next queue.
  private mutating func adaptSpare(after round: LatencyRound) {
    if roundsWithoutQueue == 0 {
      spare = min(spare, round.peakInFlight) * 3 / 4
    } else if roundsWithoutQueue >= LatencyRound.conclusive {
      spare = max(spare, round.peakInFlight + round.peakInFlight / 4 + 1)
    }
  }

  /// A base that was measured behind a backlog includes its queue, and the limit would keep that queue for ever. As in BBR's
  /// ProbeRTT, the limit drops below what the base implies until the latency stops falling.
  private mutating func probeBase(after round: LatencyRound, _ path: inout PathEstimate) {
    guard path.isBaseSuspect else { return (limit, phase) = (limit + limit / 3, .raising(0)) }
    let withoutQueue = Double(min(limit, round.peakInFlight)) * path.base.seconds / max(round.latency.seconds, 1e-9)
    (limit, phase, path.checkedBase) = (max(floor.requests, Int(withoutQueue * 0.75)), .probingBase, path.base)
  }

  private mutating func raise(after round: LatencyRound, _ path: PathEstimate) {
    let steps = if case .raising(let steps) = phase, !round.hasRejection { steps } else { 0 }
    // A backlog pauses whenever it builds a queue, so its steps must not add up to a large one.
    phase = .raising(0)
    guard round.peakInFlight >= limit - limit / 4 || round.wasPaced else { return slackRounds += 1 }
    slackRounds = 0
    // The probe starts to double if it builds no queue, so that a limit that is far too low does not stay so for long.
    let probe = limit + (limit << min(max(steps - LatencyRound.conclusive, 0), 4)) / 20 + 1
    // Without a queue the latency says nothing about how much more would fit.
    let estimate =
      round.peakInFlight < limit ? 0 : roundsWithoutQueue > 0 ? limit * 2 : scale(limit, after: round, path)
    phase = .raising(estimate > probe ? 0 : steps + 1)
    limit = min(round.hasRejection ? probe : max(probe, estimate), Int(Int32.max))
  }

  private mutating func reduce(after round: LatencyRound, _ path: inout PathEstimate) {
    slackRounds = 0
    var series = (latency: round.latency, limit: limit, count: 0)
    // The queue may still be growing at the first reduction, and a queue that others fill varies by itself.
    if case .reducing(let highest, let limit, let count) = phase,
      highest - round.latency <= max(path.target / 8, (highest - path.base) / 4)
    {
      series = (max(highest, round.latency), limit, count)
    }
    guard series.count < LatencyRound.conclusive else {
      // The path is longer, or other senders fill the queue. Raising the base only until this latency is the set point
      // keeps competing senders from outbidding each other.
      path.base = path.base + (round.latency - path.setPoint)
      return (limit, phase) = (min(limit * 8, series.limit), .raising(0))
    }
    phase = .reducing(latency: series.latency, limit: series.limit, count: series.count + 1)
    let blameless =
      floor.waitsForOthers ? min(limit, Int(path.peakThroughput * (path.setPoint - path.base).seconds)) : 0
    limit = max(floor.requests, blameless, scale(min(limit, round.peakInFlight), after: round, path))
    // The server may have become slower.
    if limit == blameless { path.peakThroughput *= 15 / 16 }
  }

  /// The number in flight that would turn a round's latency into the set point, within a factor of two.
  private func scale(_ inFlight: Int, after round: LatencyRound, _ path: PathEstimate) -> Int {
    Int(Double(inFlight) * min(2, max(0.5, path.setPoint.seconds / max(round.latency.seconds, 1e-9))))
  }
}
