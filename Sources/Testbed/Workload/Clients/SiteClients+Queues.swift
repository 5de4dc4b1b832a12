import Raft
import RaftKeyValue

/// The arrivals of an open loop: when they start, wait and are shed.
extension SiteClients {
  /// An operation of an open loop arrives: it starts, or waits for a session or for its lane.
  mutating func arrive(at now: Instant) {
    guard let phase else { return }
    let waiting = ArrivalQueues.Waiting(intended: nextArrival, choice: source.choose(phase: phase))
    drawNextArrival(after: waiting.intended)
    let group = routes.isSingle ? .first : routes.group(of: source.key(of: waiting.choice))
    if queues.count == 0, hasSession, nextStart(of: waiting.choice, in: group, at: now) <= now {
      return begin(takeSession(), waiting, at: now)
    }
    queues.append(waiting, to: ArrivalQueues.index(group, isRead: waiting.choice.kind.isRead))
    startQueuedArrivals(at: now)
    guard queues.count > settings.queueLimit else { return }
    guard settings.maximumQueueing == nil else { return shedOldestArrival(at: now) }
    recordShed(queues.remove(ArrivalQueues.index(group, isRead: waiting.choice.kind.isRead), newest: true), at: now)
  }

  @inline(__always)
  private var hasSession: Bool {
    busyCount - loops < settings.openLoopSessions && (!free.isEmpty || slots.count < SiteClients.maximumSessions)
  }

  /// An idle session, or a new one if there is none.
  @inline(__always)
  private mutating func takeSession() -> Int {
    if let slot = free.popLast() { return slot }
    slots.append(ClientSlot(sequence: firstSequence))
    deadlines.addSlot()
    return slots.count - 1
  }

  /// When a lane that can serve an operation admits it.
  @inline(__always)
  private mutating func nextStart(of choice: OperationSource.Choice, in group: GroupID, at now: Instant) -> Instant {
    var earliest: Instant?
    forEachLane(of: choice, in: group, at: now) { earliest = min(earliest ?? .distantFuture, $0.nextStart(in: $1)) }
    return earliest ?? .zero
  }

  /// Visits the lanes in which an operation could start.
  @inline(__always)
  private mutating func forEachLane(
    of choice: OperationSource.Choice, in group: GroupID, at now: Instant, _ visit: (inout RequestLanes, Int) -> Void
  ) {
    var hasReplica = false
    if choice.kind.isRead, sharesReads(of: group, phases[choice.phase].consistency) {
      for position in replicas[Int(group.rawValue)].positions {
        guard let node = replicas[Int(group.rawValue)].usableNode(position, at: now) else { continue }
        let lane = lanes.lane(ofReplica: node)
        visit(&lanes, lane)
        hasReplica = true
      }
    }
    if hasReplica { return }
    let lane = lanes.lane(of: group, isRead: choice.kind.isRead)
    visit(&lanes, lane)
  }

  /// Starts the queued arrivals that have a session and a lane, and finds out when the queues need attention next.
  @inline(__always)
  mutating func startQueuedArrivals(at now: Instant) {
    nextQueueEvent = .distantFuture
    if queues.count > 0 { serveQueues(at: now) }
  }

  @inline(never)
  private mutating func serveQueues(at now: Instant) {
    while let oldest = queues.oldest?.intended {
      let expiry = expiry(ofArrivalAt: oldest)
      guard expiry > now else {
        shedOldestArrival(at: now)
        continue
      }
      // First come, first served would make every operation as late as the backlog is long (adaptive LIFO).
      let newestFirst = isBacklog(oldest, at: now)
      var wake = expiry
      var next: (index: Int, intended: Instant)?
      for index in queues.indices where hasSession && !queues.isEmpty(index) {
        let (waiting, group) = (queues.peek(index, newest: newestFirst), ArrivalQueues.group(of: index))
        if isBacklog(queues.peek(index, newest: false).intended, at: now) {
          // A server without a limit, such as a new replica, would get the whole backlog in one burst.
          forEachLane(of: waiting.choice, in: group, at: now) { $0.startSlowly($1, at: now) }
        }
        let start = nextStart(of: waiting.choice, in: group, at: now)
        if start > now {
          wake = min(wake, start)
        } else if next.map({ (waiting.intended > $0.intended) == newestFirst }) ?? true {
          next = (index, waiting.intended)
        }
      }
      guard let next else {
        nextQueueEvent = wake
        return
      }
      begin(takeSession(), queues.remove(next.index, newest: newestFirst), at: now)
    }
  }

  private func isBacklog(_ intended: Instant, at now: Instant) -> Bool {
    settings.maximumQueueing.map { now - intended > $0 } ?? false
  }

  /// When a queued arrival is shed: at its deadline. A backlog is not served after the end, since that would credit the run with
  /// more operations than the group completed in it.
  private func expiry(ofArrivalAt intended: Instant) -> Instant {
    let deadline = intended + settings.operationDeadline
    return settings.maximumQueueing.map { min(deadline, max(end, intended + $0)) } ?? deadline
  }

  mutating func shedOldestArrival(at now: Instant) {
    if let index = queues.oldest?.index { recordShed(queues.remove(index, newest: false), at: now) }
  }

  private mutating func recordShed(_ waiting: ArrivalQueues.Waiting, at now: Instant) {
    unsent = SequenceNumber(unsent.rawValue + 1)
    records.append(
      OperationRecord(
        client: unsentClient, sequence: unsent, site: site, kind: waiting.choice.kind,
        key: source.key(of: waiting.choice), consistency: phases[waiting.choice.phase].consistency,
        intended: waiting.intended, started: now, ended: now, server: nil, role: nil, attempts: 0, outcome: .failed))
  }
}
