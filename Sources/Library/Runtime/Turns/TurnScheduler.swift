import NIOCore
import Raft
import RaftSystem

/// A node's turns and its one timer.
///
/// All input that arrives while the loop polls its sockets belongs to one turn. At the turn's end the server's effects
/// are executed together: one submission to the disk, and one write and flush for each peer and each client.
package final class TurnScheduler: @unchecked Sendable {
  private unowned let host: NodeHost
  /// Keeps the loop awake between turns; nil: it sleeps.
  var busyPoller: BusyPoller?
  private(set) var isScheduled = false
  /// Whether a turn is ending: it flushes what is written meanwhile.
  private var isEnding = false
  /// The time of the current turn: the clock is read once for each chunk of input.
  private(set) var now = MonotonicClock.now
  /// When the first input of the current turn arrived.
  private var began = Instant.zero
  private var timer: Scheduled<Void>?
  private var timerDue = Instant.distantFuture

  init(host: NodeHost) { self.host = host }

  /// Reads the clock, for input that has just arrived. Call it once for each chunk of input.
  ///
  /// The start of the turn would be too early, because the process can be paused between two chunks. A read would then
  /// pass a lease that has expired, and a follower's promise would end before the lease that counts on it.
  package func time() -> Instant {
    now = MonotonicClock.now
    return now
  }

  /// The time for input that ``time()`` was already called for, such as a pipelined request that had to wait. Does not
  /// read the clock while a turn is scheduled.
  package func timeOfBufferedInput() -> Instant { isScheduled ? now : time() }

  /// Makes sure that the turn ends once the loop has polled all sockets.
  package func schedule() {
    guard !isScheduled else { return }
    isScheduled = true
    now = MonotonicClock.now
    began = now
    host.loop.execute { [host] in self.endTurn(host) }
  }

  /// Makes sure that what was written is flushed: by the turn that is ending, or by the next.
  func scheduleFlush() {
    if !isEnding { schedule() }
  }

  func stop() {
    timer.take()?.cancel()
    busyPoller?.stop()
  }

  private func endTurn(_ host: NodeHost) {
    isScheduled = false
    guard !host.hasEnded else { return }
    let (began, operationsBefore, replica) = (began, host.metrics.operations, host.replica.entryPoints)
    now = MonotonicClock.now
    host.metrics.turns += 1
    isEnding = true
    var due = replica.endTurn(now)
    host.peers.shaper?.sendDueFrames()
    host.clients.flush()
    isEnding = false
    // Replies may have unblocked the clients' next requests.
    if replica.hasEffects() { schedule() }
    host.observer?.turnEnded()
    let end = MonotonicClock.now
    host.metrics.longestTurn.record(end - began, at: end)
    if let shaper = host.peers.shaper { due = min(due, shaper.nextDue) }
    setTimer(to: due, at: end)
    busyPoller?.recordTurn(from: began, to: end, operations: Int(host.metrics.operations - operationsBefore))
  }

  /// Reschedules the timer if the deadline is earlier. A timer that fires early starts a turn, which rearms it.
  private func setTimer(to due: Instant, at end: Instant) {
    guard due < timerDue || timerDue <= now else { return }
    timer.take()?.cancel()
    timerDue = due
    guard due < .distantFuture else { return }
    // No timer refers to the host weakly: one weak reference slows down all ARC on an object. Timers end with the loop.
    timer = host.loop.scheduleTask(in: .nanoseconds(max(0, (due - end).nanoseconds))) { [host] in
      (self.timer, self.timerDue) = (nil, .distantFuture)
      host.turns.schedule()
    }
  }
}
