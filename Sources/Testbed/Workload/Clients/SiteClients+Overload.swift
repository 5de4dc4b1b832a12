import Raft
import RaftKeyValue

/// What clients do about overload; see ``ClientSettings/maximumQueueing``.
extension SiteClients {
  /// Counts the session's request in the lane of the server that it is sent to. It stays there while it waits to be retried,
  /// and while that attempt is unanswered: it may still be queued there.
  @inline(__always)
  mutating func enterLane(_ slot: Int, server: NodeID, at now: Instant) {
    guard settings.maximumQueueing != nil, slots[slot].unanswered == 1 else { return }
    leaveLane(slot)
    slots[slot].enteredLane = now
    slots[slot].lane = lanes.enter(server: server, isRead: slots[slot].isRead, at: now)
  }

  @inline(__always)
  mutating func leaveLane(_ slot: Int) {
    if let lane = slots[slot].lane.take() { lanes.leave(lane) }
  }

  /// Records a result.
  @inline(__always)
  mutating func recordResult(of slot: Int, from server: NodeID, at now: Instant) {
    retryBudget.recordSuccess()
    guard let lane = slots[slot].lane else { return }
    if shedding.isActive { lanes.keepLimit(of: lane) }
    lanes.recordResult(in: lane, from: server, sent: slots[slot].enteredLane, at: now)
    shedding.recordCompletion(queueLength: queue.count, at: now)
  }

  /// Records a result for an operation that has ended. When the queue is as long as the deadline, every operation starts too late
  /// and there are no other results, so only these can start the shedding that ends this state.
  mutating func recordLateResult(at now: Instant) {
    if settings.maximumQueueing != nil { shedding.recordCompletion(queueLength: queue.count, at: now) }
  }

  /// Retries a rejected command after the server's hint. Without budget it fails if the site is shedding anyway, and otherwise
  /// waits for the longest backoff.
  mutating func backOff(_ slot: Int, retryAfter: TimeSpan, at now: Instant) {
    if let lane = slots[slot].lane { lanes.recordRejection(in: lane) }
    if retryBudget.withdraw() { return pause(slot, atLeast: retryAfter, at: now) }
    if shedding.isActive { return giveUp(slot, at: now) }
    pause(slot, atLeast: max(retryAfter, settings.longestBackoff), at: now)
  }

  /// Extends the timeout of an attempt that is queued at a working server, where a retry would only add load. Returns whether it did.
  mutating func extendTimeoutIfQueued(_ slot: Int, at now: Instant) -> Bool {
    guard let lane = slots[slot].lane else { return false }
    let end = min(
      lanes.queuedUntil(in: lane, sent: slots[slot].enteredLane, timeout: settings.attemptTimeout),
      slots[slot].intended + settings.operationDeadline)
    guard end > now else { return false }
    deadlines.set(slot, end)
    return true
  }

  /// When the oldest queued arrival can start in a free session.
  @inline(__always)
  var nextQueuedStart: Instant { queue.count == 0 || free.isEmpty ? .distantFuture : lanes.nextStart }

  /// Starts queued arrivals while there are free sessions and the lanes have capacity.
  @inline(__always)
  mutating func startQueuedArrivals(at now: Instant) {
    while queue.count > 0, lanes.nextStart <= now, let slot = free.popLast() {
      guard startQueuedArrival(in: slot, at: now) else { return free.append(slot) }
    }
  }
}
