import Raft

/// A number of requests in flight that follows the queueing delay, once per round trip.
///
/// By Little's law, a window of `size * (latency - queueing + target) / latency` has the same throughput, and queues for `target`.
struct Window: Sendable {
  /// The replies since the last decision.
  struct Round: Sendable {
    let start: Instant
    private(set) var end = Instant.distantFuture
    /// The lowest among the requests that were sent in this round.
    private(set) var latency = TimeSpan(nanoseconds: .max)
    private(set) var peakInFlight = 0
    var wasPaced = false
    /// After a deep cut, the requests from before it would cause the same cut again.
    private let countsEarlierRequests: Bool
    private var totalQueueing = 0.0
    private var completions = 0

    init(start: Instant, countsEarlierRequests: Bool = true) {
      self.start = start
      self.countsEarlierRequests = countsEarlierRequests
    }

    /// The mean. Replies come in batches, so a minimum would depend on which batch a sender happens to be in.
    var queueing: TimeSpan { TimeSpan(nanoseconds: Int64(totalQueueing / Double(completions))) }

    mutating func record(_ completion: ConcurrencyLimit.Completion, at now: Instant) {
      guard countsEarlierRequests || completion.sent >= start else { return }
      totalQueueing += Double(min(completion.queueing, now - completion.sent).nanoseconds) * Double(completion.weight)
      completions += completion.weight
      peakInFlight = max(peakInFlight, completion.inFlight)
      // Only these requests show the effect of the last decision.
      guard completion.sent >= start else { return }
      latency = min(latency, now - completion.sent)
      end = min(end, now + ConcurrencyLimit.interval)
    }
  }

  /// Most replies of a round are to requests from before it, so a full correction would overshoot.
  private static var gain: Double { 0.7 }
  /// The share of a window that one decision leaves at least.
  static var leastShare: Double { 0.25 }

  var size: Double
  /// Without a queue, the latency says nothing about how much more would fit. So the steps double with each such round.
  private var roundsWithoutQueue = 0

  init(size: Double) { self.size = size }

  func isReached(in round: Round) -> Bool { round.wasPaced || Double(round.peakInFlight) >= size * 0.75 }

  mutating func adapt(to round: Round, target: TimeSpan) {
    let error = Self.gain * (target - round.queueing).seconds / max(round.latency.seconds, 1e-9)
    let mayFitMore = isReached(in: round) && round.queueing < target / 4
    if error < 0 {
      size = min(size, Double(round.peakInFlight)) * max(Self.leastShare, 1 + error)
    } else if isReached(in: round) {
      let boost = mayFitMore ? 1 << min(max(0, roundsWithoutQueue - 1), 10) : 1
      size = min(size * (1 + min(1, error * Double(boost))), Double(Int32.max))
    }
    roundsWithoutQueue = mayFitMore ? roundsWithoutQueue + 1 : 0
  }
}
