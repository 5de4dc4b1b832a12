import Raft

/// Admission control: limits the requests in flight to one bottleneck, so that they queue for about `target` at most.
///
/// Queueing delay is latency above the lowest latency seen, as in TCP Vegas. Two state machines take turns: the
/// ``OverloadDetector`` while there is no limit, and the ``LimitController`` while there is one. The caller can also start a limit,
/// by reporting a rejection, a collapse or a backlog.
///
/// A simulation reports a bundle of requests in one call, with their number as its `weight`.
package struct ConcurrencyLimit: Sendable {
  /// When pacing allows the next request under an active limit.
  package private(set) var nextStart = Instant.zero

  private let floor: LimitController.Floor
  private var path: PathEstimate
  private var round = LatencyRound(start: .zero)
  private var detector: OverloadDetector
  private var controller: LimitController?

  /// Creates a limit that never falls below `floor` requests.
  ///
  /// If the requests also wait in a queue that only other senders fill (`waitsForOthers`), their latency does not
  /// reduce the limit below the number that the server recently completed within the target time: so few requests
  /// cannot be the cause.
  package init(target: TimeSpan, floor: Int, waitsForOthers: Bool = false) {
    self.floor = LimitController.Floor(requests: floor, waitsForOthers: waitsForOthers)
    path = PathEstimate(target: target)
    detector = OverloadDetector(self.floor)
  }

  /// The most requests that may be in flight; `Int.max` without overload.
  package var limit: Int { controller?.limit ?? .max }
  /// The queueing delay to stay below.
  package var target: TimeSpan {
    get { path.target }
    set { path.target = newValue }
  }
  /// Whether requests are limited.
  package var isActive: Bool { controller != nil }
  /// The highest throughput seen, in completions per second.
  package var peakThroughput: Double { path.peakThroughput }

  /// The limit for requests that may only use spare capacity. It falls in each round with a queue, rises after several
  /// without one, and leaves headroom for other requests.
  package var spareLimit: Int { controller?.spareLimit ?? .max }

  /// Records a successful request that was sent at `sent`, as one of `inFlight`.
  @inline(__always)
  package mutating func recordCompletion(sent: Instant, inFlight: Int, weight: Int = 1, at now: Instant) {
    detector.weight = weight
    path.recordCompletion(sent: sent, weight: weight, isDraining: controller?.isDraining ?? false, at: now)
    let isLate = path.isLate(now - sent)
    if !isLate { detector.recordTimelyCompletion(sent: sent, inFlight: inFlight) }
    if isActive || isLate { return recordSample(sent: sent, inFlight: inFlight, at: now) }
    path.latest = now - sent
    if inFlight <= detector.few { path.checkedBase = path.base }
    guard !round.isEmpty || detector.isRising else { return }
    round = LatencyRound(start: now)
    detector.endRise()
  }

  /// Records that a request is sent, as one of `inFlight`. This paces requests, and detects a surge even if no reply arrives.
  @inline(__always)
  package mutating func recordSend(inFlight: Int, weight: Int = 1, at now: Instant) {
    guard !isActive else { return pace(weight, at: now) }
    detector.weight = weight
    if let limit = detector.recordSend(inFlight: inFlight, path, at: now) { activate(limit, at: now) }
  }

  /// Keeps requests limited while a backlog waits. A new limit is just above the requests in flight and doubles in each round
  /// without a queue, as in TCP's slow start.
  package mutating func holdBacklog(inFlight: Int, at now: Instant) {
    if isActive { controller?.hold() } else { activate(inFlight + floor.requests, hasQueue: false, at: now) }
  }

  /// Raises an active limit, because the caller knows that so few requests are not what fills the queue.
  package mutating func allow(atLeast least: Int) { controller?.raise(to: least) }

  /// Expects a load that other servers sustained at this rate, so that it is not treated as a surge.
  package mutating func expect(throughput: Double, at now: Instant) { detector.expect(throughput: throughput, at: now) }

  /// Resets the limit and all latencies, because the path has changed or the server has been idle for a long time.
  package mutating func restart(inFlight: Int, at now: Instant) {
    let old = path
    path = PathEstimate(target: old.target)
    path.peakThroughput = old.peakThroughput
    (controller, round, nextStart) = (nil, LatencyRound(start: .zero), .zero)
    detector.restart(inFlight: inFlight, at: now)
  }

  /// Records that the server rejected one of `inFlight` requests as overloaded.
  package mutating func recordRejection(inFlight: Int, weight: Int = 1) {
    controller = controller ?? LimitController(limit: inFlight, floor, drainingSince: nil)
    controller?.lower(to: inFlight - weight)
    controller?.hold()
    round.hasRejection = true
    detector.endRise()
  }

  /// Records that one of `inFlight` requests timed out under an active limit. Without completions, nothing else would
  /// lower the limit.
  package mutating func recordTimeout(inFlight: Int, weight: Int = 1) {
    let most = min(limit, inFlight) - weight
    controller?.lower(to: most)
  }

  /// Records that replies come too late to be measured. The limit starts over from its floor.
  package mutating func recordCollapse(at now: Instant) { activate(floor.requests, at: now) }

  /// Replies come in batches. Without pacing the whole window would follow them as one batch, and a server's CPU would
  /// be idle while that batch is on the network. The pacing rate is 25% above the limit's rate, as in Linux TCP, and
  /// allows short bursts.
  private mutating func pace(_ weight: Int, at now: Instant) {
    // Separate requests would raise a smaller limit within a few rounds, while a bundle would be paced for many seconds.
    if limit < weight { controller = LimitController(limit: weight, floor, drainingSince: nil) }
    guard path.latest >= path.base else { return }
    let gap = (path.base + min(path.latest - path.base, path.target)) / Int64(limit + limit / 4)
    nextStart = min(max(nextStart, now - max(gap * 4, .milliseconds(10))), now) + gap
    if nextStart > now { round.wasPaced = true }
    // A bundle can exceed the burst at any rate. If that counted as pacing, the limit would never be lifted.
    nextStart = nextStart + gap * Int64(weight - 1)
  }

  @inline(never)
  private mutating func recordSample(sent: Instant, inFlight: Int, at now: Instant) {
    controller?.recordCompletion(sent: sent, inFlight: inFlight, round, path, at: now)
    // Ignore samples that were sent under the previous limit.
    if isActive, sent < round.start { return }
    guard round.record(sent: sent, inFlight: inFlight, at: now) else { return }
    let ended = exchange(&round, with: LatencyRound(start: now))
    if isActive {
      // The last bundle that a limit admits may overshoot it.
      controller?.endRound(ended, inFlight: inFlight - (detector.weight - 1), &path)
      if controller?.isNeeded == false { controller = nil }
    } else if let limit = detector.endRound(ended, inFlight: inFlight, &path, at: now) {
      activate(limit, at: now)
    }
    path.latest = ended.latency
  }

  private mutating func activate(_ limit: Int, hasQueue: Bool = true, at now: Instant) {
    controller = LimitController(limit: limit, floor, drainingSince: hasQueue ? now : nil)
    round = LatencyRound(start: now)
    path.restartWindow()
    detector.endRise()
  }
}
