import Raft

/// Admission control: limits the requests in flight to one bottleneck, so that they queue for about `target`.
///
/// It acts only on the queueing delay that is measured where requests wait. So a longer path, a slow disk or an election sets no
/// limit. A simulation reports a bundle of requests in one call, with their number as its `weight`.
package struct ConcurrencyLimit: Sendable {
  /// A successful request.
  package struct Completion {
    let sent: Instant
    let queueing: TimeSpan
    /// It was one of these.
    let inFlight: Int
    let weight: Int

    package init(sent: Instant, queueing: TimeSpan, inFlight: Int, weight: Int = 1) {
      (self.sent, self.queueing, self.inFlight, self.weight) = (sent, queueing, inFlight, weight)
    }

    /// The latency apart from queueing.
    fileprivate func path(at now: Instant) -> TimeSpan { max(.zero, now - sent - queueing) }
  }

  /// The completions since the queue exceeded the target. They show the bottleneck's throughput.
  private struct Onset: Sendable {
    var start = Instant.distantPast
    var path = TimeSpan(nanoseconds: .max)
    var firstReply: Instant?
    var completions = 0
    /// A stall can pass for a low throughput, so the first limit keeps a share of the requests in flight.
    var leastSize = 0.0
  }

  /// A queue counts once it has lasted this long, as in CoDel, so a burst that drains is not overload.
  static var interval: TimeSpan { .milliseconds(100) }
  /// A limit is lifted after this many rounds in which it was not reached.
  private static var patience: Int { 10 }
  /// With a higher multiple of the target, the queues on a request's way could add up to its SLO.
  private static var mostScale: Double { 2 }

  /// When pacing allows the next request under an active limit.
  package private(set) var nextStart = Instant.zero

  private let target: TimeSpan
  private let floor: Int
  private var window: Window?
  private var spare = 0.0
  private var round = Window.Round(start: .zero)
  private var onset = Onset()
  /// Whether the requests from before the limit are still completing.
  private var isDraining = false
  private var pacedLatency = TimeSpan.zero
  private var slackRounds = 0

  /// Creates a limit that never falls below `floor` requests.
  package init(target: TimeSpan, floor: Int) { (self.target, self.floor) = (target, floor) }

  package var isActive: Bool { window != nil }

  /// The most requests that may be in flight; `Int.max` without overload.
  package var limit: Int { window.map { Int($0.size.rounded(.up)) } ?? .max }

  /// The limit for requests that may only use spare capacity. It leaves headroom for the others. That share is rounded up, or
  /// these requests alone could not reach a small window, and it would never grow.
  package var spareLimit: Int { window.map { max(floor, Int(min(spare, ($0.size * 0.8).rounded(.up)))) } ?? .max }

  /// A sender whose demand is `excess` times what it gets puts up with a longer queue. So senders that see the same queue end up
  /// with the same share of their demands.
  @inline(__always)
  package mutating func record(_ completion: Completion, excess: @autoclosure () -> Double = 1, at now: Instant) {
    if isActive, !isDraining || completion.sent >= round.start {
      adapt(to: completion, excess: excess(), at: now)
    } else if completion.queueing > target {
      followThroughput(completion, at: now)
    } else if !isActive {
      onset = Onset(start: now, path: completion.path(at: now))
    }
  }

  /// Replies come in batches. Without pacing the whole window would follow them as one batch, and a server's CPU would be idle while
  /// that batch is on the network. The pacing rate is 25 % above the limit's rate, as in Linux TCP, and allows short bursts.
  @inline(__always)
  package mutating func recordSend(weight: Int = 1, at now: Instant) {
    guard let size = window?.size else { return }
    // Separate requests would raise a smaller limit within a few rounds, while a bundle would be paced for many seconds.
    resize(to: max(size, Double(weight)))
    let gap = pacedLatency / Int64(limit + limit / 4)
    nextStart = min(max(nextStart, now - max(gap * 4, .milliseconds(10))), now) + gap
    if nextStart > now { round.wasPaced = true }
    // A bundle can exceed the burst at any rate. If that counted as pacing, the limit would never be lifted.
    nextStart = nextStart + gap * Int64(weight - 1)
  }

  /// Keeps requests limited while a backlog waits. A new limit is just above the requests in flight.
  package mutating func holdBacklog(inFlight: Int, at now: Instant) {
    if !isActive { activate(Double(inFlight + floor), at: now) }
    slackRounds = 0
  }

  /// Records that the server rejected one of `inFlight` requests as overloaded.
  package mutating func recordRejection(inFlight: Int, weight: Int = 1, at now: Instant) {
    if !isActive { activate(Double(inFlight), at: now) }
    resize(to: Double(min(limit, inFlight - weight)))
    slackRounds = 0
  }

  package mutating func lift() { self = ConcurrencyLimit(target: target, floor: floor) }

  /// Far beyond capacity, the requests in flight say nothing about the right limit. The rate at which they complete does.
  @inline(never)
  private mutating func followThroughput(_ completion: Completion, at now: Instant) {
    let first = onset.firstReply ?? now
    if onset.firstReply == nil { (onset.start, onset.firstReply) = (max(onset.start, completion.sent), now) }
    onset.completions += completion.weight
    if !isActive { onset.path = min(onset.path, completion.path(at: now)) }
    guard now - first >= Self.interval, completion.inFlight > floor * completion.weight else { return }
    if !isActive {
      activate(Double(completion.inFlight), at: now)
      onset.leastSize = Double(completion.inFlight) * Window.leastShare
      isDraining = true
    }
    pacedLatency = onset.path + target
    let throughput = Double(onset.completions) / (now - onset.start).seconds
    resize(to: max(onset.leastSize, min(throughput * pacedLatency.seconds, Double(completion.inFlight))))
  }

  @inline(never)
  private mutating func adapt(to completion: Completion, excess: Double, at now: Instant) {
    isDraining = false
    round.record(completion, at: now)
    guard now >= round.end, var window else { return }
    // Below the target, a sender with a limit would yield to those that have none yet.
    let scale = min(max(excess, 1).squareRoot(), Self.mostScale)
    let setPoint = TimeSpan(nanoseconds: Int64(Double(target.nanoseconds) * scale))
    slackRounds = window.isReached(in: round) ? 0 : slackRounds + 1
    window.adapt(to: round, target: setPoint)
    let isDeepCut = window.size < Double(round.peakInFlight) * 0.7 && round.queueing > setPoint
    self.window = window
    resize(to: window.size)
    adaptSpare()
    pacedLatency = min(round.latency, max(.zero, round.latency - round.queueing) + setPoint)
    round = Window.Round(start: now, countsEarlierRequests: !isDeepCut)
    if slackRounds >= Self.patience { lift() }
  }

  /// It yields to a short queue, and grows in small steps, so that it takes nothing from the other requests of any sender.
  private mutating func adaptSpare() {
    let peak = Double(round.peakInFlight)
    if round.queueing > target / 2 {
      spare = min(spare, peak) * 0.9
    } else if round.queueing < target / 4 {
      spare = max(spare, peak * 1.05 + 1)
    }
  }

  private mutating func activate(_ size: Double, at now: Instant) {
    (window, round) = (Window(size: 0), Window.Round(start: now, countsEarlierRequests: false))
    resize(to: size)
  }

  private mutating func resize(to size: Double) { window?.size = max(Double(floor), size) }
}
