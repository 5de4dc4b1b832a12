import Raft
import RaftExperimentEngine
import RaftKeyValue
import RaftSimulation
import RaftWorkload

/// Attempts that were rejected or got no reply, and what caused that.
extension CriticalPath {
  mutating func explainRejection(_ id: Int, _ replyID: Int, _ answer: TracedMessage.Answer, at arrived: Instant) {
    let request = trace.messages[id]
    let reply = "\(name(request.to)) replied \(answer.rawValue)"
    let isRedirect = answer == .redirect || answer == .unknown
    messages.insert(replyID)
    if isRedirect,
      let election = leaderless.last(where: { $0.part == .election && $0.start <= arrived && request.sent < $0.end })
    {
      let cause = election.rootCause
      add(.failover, since: arrived, at: request.from, "backoff after \(reply)", unless: leaderless, cause: cause)
      return add(
        .failover, since: floor, at: request.from, "a round trip in which \(reply)", unless: leaderless, cause: cause)
    }
    let first = steps.count
    add(.retry, since: arrived, at: request.from, "backoff after \(reply)", unless: isRedirect ? leaderless : [])
    phase = .retry
    addTransit(of: replyID)
    explainService(of: id, until: nil)
    addTransit(of: id)
    let cause = failure(in: first..<steps.count) ?? causeOfRejection(of: request, by: trace.messages[replyID])
    attributeRetries(in: first..<steps.count, to: cause)
  }

  /// What in a server's state made it reject a request.
  private func causeOfRejection(of request: TracedMessage, by reply: TracedMessage) -> RootCause? {
    guard let turn = reply.sentIn.map({ trace.turns[$0] }) else { return nil }
    let recently = TraceSpan(turn.at - Obstacles.aftermath, turn.at)
    let diagnosis = WaitDiagnosis(obstacles: obstacles, group: group, span: recently)
    if turn.isDiskFull, turn.role == .leader, !request.isRead {
      return RootCause(.diskFull, "the disk of \(name(request.to)) was full")
    }
    switch reply.answer {
    case .overloaded, .busy:
      let delays = [request, reply].flatMap { obstacles.delays(of: $0, until: turn.at) }
      let ownQueue = delays.max { $0.span.length < $1.span.length }?.cause
      // Only a node's CPU or NIC makes it reject a read as overloaded, however slow its read indexes are.
      if request.isRead, reply.answer == .overloaded { return ownQueue }
      return diagnosis.cause(of: request.isRead ? .readIndex : .quorumWait, at: turn.node) ?? ownQueue
    case .redirect where turn.role == .leader:
      return RootCause(.transfer, "\(name(request.to)) was transferring leadership")
    case .redirect, .unknown:
      if let election = election(since: recently.start) { return election.rootCause }
      if turn.peers.upstream == nil, let cause = diagnosis.cause(between: turn.node) { return cause }
      return request.isRead ? WaitDiagnosis.catchUp(in: turn, obstacles) : nil
    default: return nil
    }
  }

  /// Explains why an attempt had no reply, back to when its server received it.
  mutating func explainSilence(of id: Int) {
    let request = trace.messages[id]
    let (clients, server) = (request.from, name(request.to))
    // A reply that was sent after the client gave up did not cause the timeout, even if it was lost.
    let reply = request.reply.flatMap { trace.messages[$0].sent < cursor ? $0 : nil }
    let lost = [id, reply].compactMap { $0.map { trace.messages[$0] } }.first { $0.loss != nil }
    let down = loss(of: request.to).flatMap { request.loss == .receiverDown || $0.start >= request.sent ? $0 : nil }
    let cause = lost.flatMap(obstacles.causeOfLoss)
    if let election = leaderless.last(where: { $0.start < cursor }), election.oldLeader.map(Party.node) == request.to,
      request.sent < election.end || (down?.cause ?? cause)?.kind == election.rootCause.kind
    {
      let detail = "no reply from the old leader \(server)"
      add(.failover, since: election.start, at: clients, detail, unless: leaderless, cause: election.rootCause)
    } else if let down {
      add(down.part, since: down.start, at: clients, "no reply from \(down.detail)", cause: down.cause)
    }
    if let lost, lost.loss != .receiverDown {
      let part: DelayPart = lost.loss == .partition ? .partition : lost.loss == .inboxFull ? .cpu : .retry
      add(part, since: lost.sent, at: clients, "no reply from \(server)", cause: cause)
    }
    if let reply { addTransit(of: reply) }
    explainService(of: id, until: nil)
  }

  // MARK: Retries

  /// Why a request that only the leader can serve went to another member: there was no leader, or the site's clients
  /// avoided it after a timeout. Such an attempt fails regardless of any other obstacle.
  func causeOfDetour(_ id: Int, of operation: OperationRecord) -> RootCause? {
    let request = trace.messages[id]
    guard case .node(let server) = request.to, let leader = diagnosis(since: floor).leader, server != leader,
      request.reply.flatMap({ trace.messages[$0].answer }) != .done
    else { return nil }
    if request.isRead {
      guard operation.consistency == .linearizable, !obstacles.settings.followersServeReads,
        obstacles.turn(of: server, at: request.sent)?.role != nil
      else { return nil }
    }
    if let election = election(since: request.sent) { return election.rootCause }
    guard let timeout = obstacles.lastTimeout(of: operation.site, at: leader, before: request.sent) else { return nil }
    let sent = trace.messages[timeout].sent
    var path = CriticalPath(obstacles, from: sent, to: sent + obstacles.settings.clientTimeout)
    path.explainAttempt(timeout)
    return path.failure(in: path.steps.indices).map {
      RootCause($0.kind, "clients avoided the leader after \($0.reason)")
    }
  }

  /// A client tries other servers because an attempt failed, so their redirects inherit its cause. `attempts` are ranges of
  /// steps, earliest first.
  mutating func traceRetries(_ attempts: [Range<Int>]) {
    var cause: RootCause?
    for attempt in attempts {
      attributeRetries(in: attempt, to: cause)
      cause = failure(in: attempt) ?? cause
    }
  }

  private mutating func attributeRetries(in range: Range<Int>, to cause: RootCause?) {
    for index in range where steps[index].part == .retry && steps[index].cause == nil { steps[index].cause = cause }
  }

  /// The obstacle that took at least half of an attempt.
  private func failure(in range: Range<Int>) -> RootCause? {
    guard let (cause, length) = mainObstacle(in: steps[range]), length >= Obstacles.shortest else { return nil }
    return length * 2 >= steps[range.lowerBound].end - steps[range.upperBound - 1].start ? cause : nil
  }

  /// The fault or resource that a step waited for; nil for propagation and the protocol's ordinary waits.
  func obstacle(in step: Step) -> RootCause? {
    if let cause = step.cause { return cause }
    let node = names.name(of: step.location, at: step.end)
    switch step.part {
    case .cpu: return RootCause(.cpu, "the CPU of \(node) was busy")
    case .fsync: return RootCause(.fsync, "\(node) waited for its disk")
    case .pause: return RootCause(.pause, "\(node) was paused")
    case .election: return RootCause(.election, "the group had no leader")
    default: return nil
    }
  }

  /// The kind of obstacle that took longest in some steps, with the evidence of its longest step.
  func mainObstacle(in steps: ArraySlice<Step>) -> (cause: RootCause, length: TimeSpan)? {
    let found = steps.compactMap { step in obstacle(in: step).map { (cause: $0, length: step.end - step.start) } }
    let totals = Dictionary(found.map { ($0.cause.kind, $0.length) }, uniquingKeysWith: +)
    guard let total = totals.values.max() else { return nil }
    return found.filter { totals[$0.cause.kind] == total }.max { $0.length < $1.length }.map { ($0.cause, total) }
  }
}
