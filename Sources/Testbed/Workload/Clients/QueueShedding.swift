import Raft

/// Decides when a site sheds arrivals from its own queue: when the queue does not shrink although operations complete.
///
/// During an outage nothing completes, and afterwards the queue shrinks, so those arrivals keep their whole deadline.
struct QueueShedding: Sendable {
  /// The time between two checks of the queue. Shedding ends this long after the last arrival was shed.
  static let interval = TimeSpan.milliseconds(500)
  /// The consecutive checks without a shorter queue after which shedding starts.
  static let checksBeforeShedding = 2
  /// For this long after the last arrival was shed, a new queue resumes shedding without checks, as in CoDel. Otherwise every lull
  /// in a mild overload would be followed by a second of queueing.
  static let memory = interval * 16

  /// Whether arrivals are shed.
  private(set) var isActive = false
  private var nextCheck = Instant.distantFuture
  private var lengthAtCheck = 0
  private var checks = 0
  private var lastCompletion = Instant.zero
  private var lastShed = Instant.zero
  private var resumesUntil = Instant.zero

  /// Records a result, even one that came too late, and the length of the queue.
  @inline(__always)
  mutating func recordCompletion(queueLength: Int, at now: Instant) {
    defer { lastCompletion = now }
    if isActive {
      isActive = queueLength > 0 || now < lastShed + Self.interval
    } else if queueLength == 0 {
      nextCheck = .distantFuture
    } else if now < resumesUntil {
      isActive = true
    } else if nextCheck == .distantFuture || now > lastCompletion + Self.interval {
      (checks, lengthAtCheck, nextCheck) = (0, queueLength, now + Self.interval)
    } else if now >= nextCheck {
      // A queue that loses arrivals to their deadline is not draining, even if it is shorter.
      checks = queueLength < lengthAtCheck && lastShed < nextCheck - Self.interval ? 0 : checks + 1
      (lengthAtCheck, nextCheck) = (queueLength, now + Self.interval)
      if checks >= Self.checksBeforeShedding { (isActive, lastShed, nextCheck) = (true, now, .distantFuture) }
    }
  }

  /// Records that an arrival was shed, or reached its deadline in the queue.
  mutating func recordShed(at now: Instant) {
    lastShed = now
    if isActive { resumesUntil = now + Self.memory }
  }
}
