import Raft
import RaftKeyValue

/// Phases and closed loops follow the ``LoadSchedule``.
extension SiteClients {
  /// Moves the schedule (phases, rate traces, stop) forward by `span` without generating the arrivals in between. Operations
  /// in flight, queued arrivals and think times are not affected.
  ///
  /// `done` is the part of `span` that ``skipLoad(_:at:)`` has already skipped.
  package mutating func skip(_ span: TimeSpan, done: TimeSpan = .zero, at now: Instant) {
    guard schedule.hasStarted, span > .zero else { return }
    advance(to: now)
    routes.skip(span)
    skipLoad(span - done, at: now)
  }

  /// The same, but avoided servers that are not being probed stay avoided.
  package mutating func skipLoad(_ span: TimeSpan, at now: Instant) {
    guard schedule.hasStarted, span > .zero else { return }
    advance(to: now)
    for group in routes.known {
      replicas.skipProbes(in: group, span, at: now)
      routes[group].deferToProbes(of: replicas[group])
    }
    if schedule.skip(span, at: now) { restartLoops(from: now, at: now) }
    stop(at: schedule.end)
  }

  /// Announces that a server or a link may have failed. Clients would learn of it only by a timeout, with their connections
  /// still shaped by coarse bundles.
  package mutating func expectFailover(at now: Instant) {
    schedule.refineBundles(for: settings.attemptTimeout + BundleSizing.recovery, at: now)
    nextDeadline = nextEvent
  }

  /// Sets whether each operation is simulated, because links lose or reorder single messages.
  package mutating func suspendBundles(_ isSuspended: Bool, at now: Instant) {
    schedule.suspendBundles(isSuspended, at: now)
    nextDeadline = nextEvent
  }

  /// Starts or stops closed loops for a new phase. Busy sessions continue their operations.
  mutating func restartLoops(from start: Instant, at now: Instant) {
    sessions.reserve(loops: schedule.loops)
    for slot in 0..<schedule.loops where !sessions[slot].state.isBusy {
      beginLater(slot, intended: schedule.drawLoopStart(after: start), at: now)
    }
  }

  /// After an operation ends, continues the session's closed loop or frees the session.
  mutating func release(_ slot: Int, at now: Instant) {
    guard slot < schedule.loops else { return sessions.release(slot) }
    beginLater(slot, intended: schedule.drawEndOfThinking(at: now), at: now)
  }

  /// Schedules a closed loop's next operation at `intended`, unless the load has stopped.
  private mutating func beginLater(_ slot: Int, intended: Instant, at now: Instant) {
    guard intended < schedule.end, let phase = schedule.phase else { return sessions.makeIdle(slot) }
    if intended <= now { return begin(slot, phase: phase, intended: intended, at: now) }
    sessions[slot].intended = intended
    sessions.wait(slot, .thinking, until: intended)
  }
}
