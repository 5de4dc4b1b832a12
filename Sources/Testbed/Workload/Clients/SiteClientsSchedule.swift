import Raft
import RaftKeyValue

/// When operations begin: phases, closed loops, arrivals and the queue.
extension SiteClients {
  @inline(__always)
  private var phaseAfterThis: Int { phase.map { $0 + 1 } ?? 0 }

  @inline(__always)
  var nextPhaseStart: Instant {
    guard let origin, phaseAfterThis < phases.count else { return .distantFuture }
    let start = origin + phases[phaseAfterThis].start
    return start < end ? start : .distantFuture
  }

  @inline(__always)
  var queueDeadline: Instant {
    guard let first = queue.first else { return .distantFuture }
    guard shedding.isActive, let queueing = settings.maximumQueueing else {
      return first.intended + settings.operationDeadline
    }
    return first.intended + min(queueing / 2, settings.operationDeadline)
  }

  /// How many sessions, from the first on, are owned by closed loops.
  private var loops: Int {
    guard let phase, case .closed(let clients, _) = phases[phase].arrival else { return 0 }
    return clients
  }

  /// Begins the next phase: closed loops start or end, busy sessions go on with what they do.
  mutating func enterNextPhase(at now: Instant) {
    let start = nextPhaseStart
    arrivals = ArrivalClock(phases[phaseAfterThis].arrival, phaseStart: start, place: place)
    enterPhase(phaseAfterThis, from: start, at: now)
  }

  /// Moves the schedule (phases, rate traces, stop) forward by `span` without generating the arrivals in between. Operations
  /// in flight, queued arrivals and think times are not affected.
  package mutating func skip(_ span: TimeSpan, at now: Instant) {
    guard let before = origin, span > .zero else { return }
    advance(to: now)
    routes.skip(span)
    let origin = before - span
    self.origin = origin
    if end != .distantFuture { end = end - span }
    var reached = phaseAfterThis
    while reached < phases.count, origin + phases[reached].start <= now { reached += 1 }
    if reached > phaseAfterThis {
      let next = phases[reached - 1]
      arrivals = ArrivalClock(next.arrival, phaseStart: origin + next.start, resumed: now, place: place)
      enterPhase(reached - 1, from: now, at: now)
    } else if arrivals.skip(span, at: now) {
      drawNextArrival(after: now)
    }
    if nextArrival >= nextPhaseStart { nextArrival = .distantFuture }
    stop(at: end)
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

  private mutating func drawNextArrival(after last: Instant) {
    nextArrival = arrivals.next(after: last, &arrivalRandom)
    if nextArrival >= min(end, nextPhaseStart) { nextArrival = .distantFuture }
  }

  /// An operation of an open loop arrives: it takes a free session, or waits for one.
  mutating func arrive(at now: Instant) {
    guard let phase else { return }
    let intended = nextArrival
    drawNextArrival(after: intended)
    if queue.count == 0, lanes.nextStart <= now, let slot = free.popLast() {
      begin(slot, phase: phase, intended: intended, at: now)
    } else if queue.count < settings.queueLimit {
      queue.append(ArrivalQueue.Waiting(intended: intended, phase: phase))
    } else {
      recordUnsent(phase: phase, intended: intended, at: now)
    }
  }

  /// The first operation of the queue waited too long.
  mutating func dropFirstOfQueue(at now: Instant) {
    guard let first = queue.first else { return }
    queue.removeFirst()
    shedding.recordShed(at: now)
    recordUnsent(phase: first.phase, intended: first.intended, at: now)
  }

  private mutating func recordUnsent(phase: Int, intended: Instant, at now: Instant) {
    unsent = SequenceNumber(unsent.rawValue + 1)
    let draft = source.draw(phase: phase, client: unsentClient, sequence: unsent)
    records.append(
      OperationRecord(
        client: unsentClient, sequence: unsent, site: site, kind: draft.kind, key: draft.operation.key,
        consistency: phases[phase].consistency, intended: intended, started: now, ended: now, server: nil, role: nil,
        attempts: 0, outcome: .failed))
  }

  /// Gives a session the oldest arrival that has not waited too long; false if there is none.
  mutating func startQueuedArrival(in slot: Int, at now: Instant) -> Bool {
    while queue.count > 0, queueDeadline <= now { dropFirstOfQueue(at: now) }
    guard let first = queue.first else { return false }
    queue.removeFirst()
    begin(slot, phase: first.phase, intended: first.intended, at: now)
    return true
  }

  /// A session's operation ended: it takes one from the queue, or goes round its loop, or is free.
  mutating func release(_ slot: Int, at now: Instant) {
    if queue.count > 0, lanes.nextStart <= now, startQueuedArrival(in: slot, at: now) { return }
    if let phase, slot < loops, case .closed(_, let think) = phases[phase].arrival {
      let jitter = phases[phase].thinkJitter
      let thought = now + think
      beginLater(slot, intended: jitter > .zero ? thought.addingExponential(jitter, &arrivalRandom) : thought, at: now)
    } else {
      rest(slot)
      free.append(slot)
    }
  }

  /// Lets a closed loop begin its next operation at `intended`, unless nothing begins any more.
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
