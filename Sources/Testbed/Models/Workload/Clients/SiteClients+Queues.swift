import Raft
import RaftKeyValue

/// The arrivals of an open loop: when they start, wait and are shed.
extension SiteClients {
  /// An operation of an open loop arrives: it starts, or waits for a session or for its lane.
  mutating func arrive(at now: Instant) {
    guard let phase = schedule.phase else { return }
    let choice = schedule.isWeighted ? chooseBundle(phase: phase) : source.choose(phase: phase)
    let waiting = ArrivalQueues.Waiting(intended: schedule.nextArrival, choice: choice, weight: schedule.nextWeight)
    schedule.drawNextArrival(after: waiting.intended)
    let group = routes.isSingle ? .first : routes.group(of: source.key(of: waiting.choice))
    if queues.count == 0, hasSession, !lanes.wasLimited || mayStartWhole(waiting, in: group, at: now) {
      if lanes.wasLimited {
        let index = queue(of: waiting.choice.kind, schedule.phases[phase].consistency, in: group)
        queues.recordDemand(offered: waiting.weight, started: waiting.weight, in: index, at: now)
      }
      return begin(sessions.take(), waiting, at: now)
    }
    let index = queue(of: waiting.choice.kind, schedule.phases[phase].consistency, in: group)
    queues.append(waiting, to: index)
    queues.recordDemand(offered: waiting.weight, started: 0, in: index, at: now)
    // A rare write would otherwise compete with whole bundles of reads, and be shed more often than they are.
    if schedule.isWeighted, !choice.kind.isRead { schedule.refineBundles(at: now) }
    startQueuedArrivals(at: now)
    guard queues.count > settings.queueLimit else { return }
    if settings.maximumQueueing != nil {
      while queues.count > settings.queueLimit { shedOldestArrival(at: now) }
    } else if queues.count - waiting.weight >= settings.queueLimit, !queues.isEmpty(index) {
      // Only a queue that was already full sheds, or light bundles would fit where heavy ones do not.
      recordShed(queues.remove(index, newest: true), at: now)
    }
  }

  private mutating func mayStartWhole(_ arrival: ArrivalQueues.Waiting, in group: GroupID, at now: Instant) -> Bool {
    nextStart(of: arrival.choice, in: group, at: now) <= now
      && startingWeight(of: arrival, in: group, at: now) == arrival.weight
  }

  /// The queue in which an operation waits.
  mutating func queue(of kind: OperationKind, _ consistency: ReadConsistency, in group: GroupID) -> Int {
    let isForLeader = !kind.isRead || (consistency == .linearizable && !replicas.share(readsOf: group, consistency))
    return ArrivalQueues.index(group, isForLeader: isForLeader)
  }

  @inline(__always)
  private var hasSession: Bool {
    sessions.busyCount - schedule.loops < settings.openLoopSessions && sessions.canTake
  }

  @inline(__always)
  private mutating func nextStart(
    of choice: OperationSource.Choice, in group: GroupID, hasBacklog: Bool = false, isLate: Bool = false,
    at now: Instant
  ) -> Instant {
    let consistency = schedule.phases[choice.phase].consistency
    return nextStart(of: choice.kind, consistency, in: group, hasBacklog: hasBacklog, isLate: isLate, at: now)
  }

  /// When the server of an operation admits it.
  ///
  /// If there is a backlog, its lanes are limited: a server without a limit, such as a new replica, would get all of it in one burst.
  @inline(__always)
  mutating func nextStart(
    of kind: OperationKind, _ consistency: ReadConsistency, in group: GroupID, hasBacklog: Bool, isLate: Bool,
    at now: Instant
  ) -> Instant {
    func start(in lane: Int, of lanes: inout RequestLanes) -> Instant {
      if hasBacklog { lanes.holdBacklog(in: lane, at: now) }
      return lanes.nextStart(in: lane, isLate: isLate)
    }
    if kind.isRead, replicas.share(readsOf: group, consistency) {
      // A probe costs little while reads are late anyway, and a replica that is back would end the overload.
      if hasBacklog { replicas.shortenBackoff(in: group) }
      var earliest: Instant?
      for position in replicas[group].positions {
        let (node, isUsable) = replicas[group].server(position, at: now)
        let start = start(in: lanes.lane(ofReplica: node, consistency), of: &lanes)
        if isUsable, !hasBacklog, start <= now { return start }
        if isUsable { earliest = min(earliest ?? start, start) }
      }
      if let earliest { return earliest }
    }
    // Writes do not wait for the reads that fall back from a site's replicas, which can be any number.
    let `class` = RequestLanes.Class(kind, consistency)
    if `class` == .staleRead || replicas.share(readsOf: group, consistency) {
      return start(in: lanes.lane(of: group, `class`), of: &lanes)
    }
    // The leader's reads and writes wait for each other, so that overload does not change their mix.
    let write = start(in: lanes.lane(of: group, .write), of: &lanes)
    return max(write, start(in: lanes.lane(of: group, .linearizableRead), of: &lanes))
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
      var next: (index: Int, intended: Instant, overflow: NodeID?)?
      for index in queues.occupied where hasSession {
        let (waiting, group) = (queues.peek(index, newest: newestFirst), ArrivalQueues.group(of: index))
        let hasBacklog = isBacklog(queues.peek(index, newest: false).intended, at: now)
        let start = nextStart(
          of: waiting.choice, in: group, hasBacklog: hasBacklog, isLate: isBacklog(waiting.intended, at: now), at: now)
        let overflow = start > now && hasBacklog ? overflowServer(for: waiting.choice, in: group, at: now) : nil
        if start > now, overflow == nil {
          wake = min(wake, start)
        } else if next.map({ (waiting.intended > $0.intended) == newestFirst }) ?? true {
          next = (index, waiting.intended, overflow)
        }
      }
      guard let next else {
        nextQueueEvent = wake
        return
      }
      let weight = startingWeight(
        of: queues.peek(next.index, newest: newestFirst), in: ArrivalQueues.group(of: next.index),
        overflow: next.overflow, isLate: isBacklog(next.intended, at: now), at: now)
      let waiting = queues.remove(next.index, newest: newestFirst, atMost: weight)
      queues.recordDemand(offered: 0, started: waiting.weight, in: next.index, at: now)
      begin(sessions.take(), waiting, overflowingTo: next.overflow, at: now)
    }
  }

  func isBacklog(_ intended: Instant, at now: Instant) -> Bool {
    settings.maximumQueueing.map { now - intended > $0.writes } ?? false
  }

  /// When a queued arrival is shed: at its deadline. A backlog is not served after the end, since that would credit the run with
  /// more operations than the group completed in it.
  private func expiry(ofArrivalAt intended: Instant) -> Instant {
    let deadline = intended + settings.operationDeadline
    return settings.maximumQueueing.map { min(deadline, max(schedule.end, intended + $0.writes)) } ?? deadline
  }

  mutating func shedOldestArrival(at now: Instant) {
    if let index = queues.oldest?.index { recordShed(queues.remove(index, newest: false), at: now) }
  }

  private mutating func recordShed(_ waiting: ArrivalQueues.Waiting, at now: Instant) {
    unsent = SequenceNumber(unsent.rawValue + 1)
    records.append(
      OperationRecord(
        client: sessions.unsentClient, sequence: unsent, site: site, kind: waiting.choice.kind,
        key: source.key(of: waiting.choice), consistency: schedule.phases[waiting.choice.phase].consistency,
        intended: waiting.intended, started: now, ended: now, server: nil, role: nil, attempts: 0, outcome: .failed,
        weight: waiting.weight))
  }
}
