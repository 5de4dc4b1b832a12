import Raft
import RaftExperimentEngine
import RaftKeyValue
import RaftSimulation
import RaftWorkload

/// The critical path of a client operation: its attempts, and what the server waited for.
extension CriticalPath {
  mutating func explain(_ operation: OperationRecord) {
    let trace = trace
    let requests = Dictionary(grouping: trace.messages.indices.filter { trace.messages[$0].kind == .clientRequest }) {
      trace.messages[$0].client
    }
    explainAttempts(of: operation, among: requests[operation.client] ?? [])

    // A queued operation starts when another one ends, which started when a third one ended, and so on.
    let (clients, queued) = (
      Party.clients(operation.site), "waits for a session, or for the client's concurrency limit"
    )
    var ahead = CriticalPath(obstacles, from: floor, to: cursor)
    for other in trace.operations.reversed() where other.site == operation.site && other.attempts > 0 {
      guard other.ended <= ahead.cursor, other.ended > floor else { continue }
      // Across a gap in the chain, another kind of operation may have used another server.
      guard other.ended == ahead.cursor || other.kind == operation.kind else { continue }
      ahead.add(.clientQueue, since: other.ended, at: clients, queued)
      ahead.explainAttempts(of: other, among: requests[other.client] ?? [])
    }
    ahead.add(.clientQueue, since: floor, at: clients, queued)
    // Clients limit their concurrency in response to a bottleneck, so it also accounts for the ordinary round trips ahead.
    // Without one, the limit itself is too low.
    let bottleneck = ahead.mainObstacle(in: ahead.steps[...]).flatMap {
      $0.length * 10 >= cursor - floor ? $0.cause : nil
    }
    let cause =
      bottleneck
      ?? RootCause(.clientQueue, "the site had no free session (clients.sessions), or was at its concurrency limit")
    for index in ahead.steps.indices where ahead.obstacle(in: ahead.steps[index]) == nil {
      ahead.steps[index].cause = RootCause(cause.kind, cause.reason)
    }
    stepsAhead = ahead.steps
    add(.clientQueue, since: floor, at: clients, queued)
  }

  /// Explains an operation back to its first request; `requests` are those of its client.
  private mutating func explainAttempts(of operation: OperationRecord, among requests: [Int]) {
    let (trace, start) = (trace, floor)
    let own = requests.filter { trace.messages[$0].sequence >= operation.sequence }
    var attempts: [Range<Int>] = []
    while cursor > max(start, operation.started) {
      let earlier = own.filter { trace.messages[$0].sent < cursor }
      // The reply that ends a command may answer any of its attempts.
      let answered = earlier.last { id in
        trace.messages[id].reply.map { trace.messages[$0].answer == .done && trace.messages[$0].arrived == cursor }
          ?? false
      }
      guard let attempt = answered ?? earlier.last else { break }
      floor = max(start, trace.messages[attempt].sent)
      let first = steps.count
      explainAttempt(attempt)
      if answered == nil, let cause = causeOfDetour(attempt, of: operation) {
        for index in first..<steps.count where steps[index].part != .election { steps[index].cause = cause }
      }
      attempts.append(first..<steps.count)
      floor = start
    }
    traceRetries(attempts.reversed())
    add(.clientQueue, since: operation.started, at: .clients(operation.site), "its request was not traced")
  }

  mutating func explainAttempt(_ id: Int) {
    let request = trace.messages[id]
    if leaderless.isEmpty || group != request.group {
      group = request.group
      leaderless = leaderlessSpans()
    }
    messages.insert(id)
    phase = .network
    if let replyID = request.reply, let answer = trace.messages[replyID].answer {
      let reply = trace.messages[replyID]
      let wasLostInCrash =
        reply.arrived == nil && trace.crashes.contains { .node($0.node) == reply.from && $0.at >= reply.sent }
      if answer == .done, reply.loss == nil, !wasLostInCrash, let turn = reply.sentIn {
        // A reply that came after the timeout still shows what the attempt was waiting for.
        addTransit(of: replyID)
        explainService(of: id, until: turn)
        return addTransit(of: id)
      }
      if let arrived = reply.arrived, arrived <= cursor { return explainRejection(id, replyID, answer, at: arrived) }
    }
    explainSilence(of: id)
    addTransit(of: id)
  }

  // MARK: At the server

  /// Explains the time since a server received a request; `turn` is the one that completed it, if any did.
  mutating func explainService(of id: Int, until turn: Int?) {
    let request = trace.messages[id]
    guard let first = request.receivedIn, first != turn else { return }
    let (trace, since, server) = (trace, trace.turns[first].at, request.to)
    func explainApplying(_ index: LogIndex) -> (inout CriticalPath) -> Void {
      { if let turn { $0.explainApplying(index, in: turn) } }
    }
    guard request.isRead else {
      return explainWait(
        .quorumWait, since: since, at: server, "waits for the entry to commit",
        findCauses: explainApplying(request.after.last))
    }
    let applying = "waits to apply the read index"
    let confirming = turn == nil ? "waits for a read index" : "waits for the next ReadIndex round"
    if trace.turns[first].role == .leader {
      // A leader's read index is its commit index on receipt.
      let last = turn.map { trace.turns[$0] } ?? obstacles.turn(of: trace.turns[first].node, at: cursor)
      if let last, last.before.applied < request.after.commit {
        return explainWait(
          .applyWait, since: since, at: server, applying, findCauses: explainApplying(request.after.commit))
      }
      return explainWait(.readIndex, since: since, at: server, confirming) {
        if let turn { $0.explainConfirmation(in: turn) }
      }
    }
    let end = turn.map { trace.turns[$0].at } ?? cursor
    let meanwhile = trace.messages[id...].prefix { $0.sent <= end }
    // Other replicas use the next read index that they ask for, unless they hold a lease.
    let asked = meanwhile.first {
      [.readIndexRequest, .quorumReadRequest].contains($0.kind) && $0.from == server && $0.sentIn ?? -1 >= first
    }
    if asked == nil,
      trace.messages.contains(where: { [.leaseGrant, .invalidation].contains($0.kind) && $0.to == server })
    {
      return explainWait(
        .conflictWait, since: since, at: server, "waits under its read lease for a conflicting write to be applied")
    }
    let response = meanwhile.firstIndex {
      $0.kind == .readIndexResponse && $0.to == server && $0.index != nil && $0.round ?? 0 >= asked?.round ?? .max
        && $0.receivedIn.map { trace.turns[$0].at <= end } == true
    }
    if let response, let index = trace.messages[response].index, let received = trace.messages[response].receivedIn {
      explainWait(.applyWait, since: trace.turns[received].at, at: server, applying, findCauses: explainApplying(index))
    }
    explainWait(.readIndex, since: since, at: server, confirming) { path in
      let cause = response ?? turn.flatMap { trace.turns[$0].inputs.last { trace.messages[$0].kind != .clientRequest } }
      if let cause { path.follow(cause, for: .response) }
    }
  }
}
