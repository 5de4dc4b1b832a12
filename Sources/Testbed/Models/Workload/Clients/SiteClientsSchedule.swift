import Raft
import RaftKeyValue

/// When operations begin: phases, closed loops and arrival times.
extension SiteClients {
  @inline(__always)
  private var phaseAfterThis: Int { phase.map { $0 + 1 } ?? 0 }

  @inline(__always)
  var nextPhaseStart: Instant {
    guard let origin, phaseAfterThis < phases.count else { return .distantFuture }
    let start = origin + phases[phaseAfterThis].start
    return start < end ? start : .distantFuture
  }

  /// How many sessions, from the first on, are owned by closed loops.
  @inline(__always)
  var loops: Int {
    guard let phase, case .closed(let clients, _) = phases[phase].arrival else { return 0 }
    return clients
  }

  /// Enters the next phase: closed loops start or stop, and busy sessions continue their operations.
  mutating func enterNextPhase(at now: Instant) {
    let start = nextPhaseStart
    // A step in the load starts TCP's slow start.
    _ = sizing.refine(for: BundleSizing.recovery, at: now)
    startArrivals(of: phases[phaseAfterThis], from: start)
    enterPhase(phaseAfterThis, from: start, at: now)
  }

  /// Moves the schedule (phases, rate traces, stop) forward by `span` without generating the arrivals in between. Operations
  /// in flight, queued arrivals and think times are not affected.
  ///
  /// `done` is the part of `span` that ``skipLoad(_:at:)`` has already skipped.
  package mutating func skip(_ span: TimeSpan, done: TimeSpan = .zero, at now: Instant) {
    guard origin != nil, span > .zero else { return }
    advance(to: now)
    routes.skip(span)
    skipLoad(span - done, at: now)
  }

  /// The same, but avoided servers that are not being probed stay avoided.
  package mutating func skipLoad(_ span: TimeSpan, at now: Instant) {
    guard let before = origin, span > .zero else { return }
    advance(to: now)
    skipProbes(span, at: now)
    let origin = before - span
    self.origin = origin
    if end != .distantFuture { end = end - span }
    var reached = phaseAfterThis
    while reached < phases.count, origin + phases[reached].start <= now { reached += 1 }
    if reached > phaseAfterThis {
      let next = phases[reached - 1]
      startArrivals(of: next, from: origin + next.start, resumed: now)
      enterPhase(reached - 1, from: now, at: now)
    } else if bundles?.skip(span, at: now) ?? arrivals.skip(span, at: now) {
      drawNextArrival(after: now)
    }
    if nextArrival >= nextPhaseStart { nextArrival = .distantFuture }
    stop(at: end)
  }

  private mutating func startArrivals(of phase: LoadPhase, from start: Instant, resumed: Instant? = nil) {
    if isWeighted {
      bundles = BundleArrivals(phase, phaseStart: start, resumed: resumed, place: place)
    } else {
      arrivals = ArrivalClock(phase.arrival, phaseStart: start, resumed: resumed, place: place)
    }
  }

  private mutating func enterPhase(_ number: Int, from start: Instant, at now: Instant) {
    phase = number
    drawNextArrival(after: start)
    free.removeAll(keepingCapacity: true)
    for slot in slots.indices.reversed() where !slots[slot].state.isBusy {
      rest(slot)
      if slot >= loops { free.append(slot) }
    }
    guard case .closed(let clients, let think) = phases[number].arrival else { return }
    let mean = think + phases[number].thinkJitter
    for slot in 0..<clients where !slots[slot].state.isBusy {
      let delay =
        mean > .zero ? TimeSpan(nanoseconds: Int64(arrivalRandom.next(below: UInt64(mean.nanoseconds)))) : .zero
      beginLater(slot, intended: start + delay, at: now)
    }
  }

  mutating func drawNextArrival(after last: Instant) {
    nextArrival = bundles?.next(after: last, sizing, &arrivalRandom) ?? arrivals.next(after: last, &arrivalRandom)
    if nextArrival >= min(end, nextPhaseStart) { nextArrival = .distantFuture }
  }

  /// After an operation ends, continues the session's closed loop or frees the session.
  mutating func release(_ slot: Int, at now: Instant) {
    if let phase, slot < loops, case .closed(_, let think) = phases[phase].arrival {
      let jitter = phases[phase].thinkJitter
      let thought = now + think
      beginLater(slot, intended: jitter > .zero ? thought.addingExponential(jitter, &arrivalRandom) : thought, at: now)
    } else {
      rest(slot)
      free.append(slot)
    }
  }

  /// Schedules a closed loop's next operation at `intended`, unless the load has stopped.
  private mutating func beginLater(_ slot: Int, intended: Instant, at now: Instant) {
    guard intended < end, let phase else { return rest(slot) }
    if intended <= now { return begin(slot, phase: phase, intended: intended, at: now) }
    slots[slot].state = .thinking
    slots[slot].intended = intended
    deadlines.set(slot, intended)
  }

  mutating func rest(_ slot: Int) {
    slots[slot].state = .idle
    deadlines.remove(slot)
  }
}
