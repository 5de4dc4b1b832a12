import Raft
import RaftKeyValue
import RaftSimulation
import RaftWorkload

/// The critical path of a client operation: its attempts, and what the server waited for.
extension CriticalPath {
  mutating func explain(_ operation: OperationRecord) {
    let trace = trace
    let requests = Dictionary(grouping: trace.messages.indices.filter { trace.messages[$0].kind == .request }) {
      trace.messages[$0].client
    }
    explainAttempts(of: operation, among: requests[operation.client] ?? [])

    // A queued operation starts when another one ends, which started when a third one ended, and so on.
    let (clients, queued) = (
      Party.clients(operation.site), "waits for a session, or for the client's concurrency limit"
    )
    var ahead = CriticalPath(trace, names: names, from: floor, to: cursor)
    for other in trace.operations.reversed() where other.site == operation.site && other.attempts > 0 {
      guard other.ended <= ahead.cursor, other.ended > floor else { continue }
      ahead.add(.clientQueue, since: other.ended, at: clients, queued)
      ahead.explainAttempts(of: other, among: requests[other.client] ?? [])
    }
    ahead.add(.clientQueue, since: floor, at: clients, queued)
    stepsAhead = ahead.steps
    add(.clientQueue, since: floor, at: clients, queued)
  }

  /// Explains an operation back to its first request; `requests` are those of its client.
  private mutating func explainAttempts(of operation: OperationRecord, among requests: [Int]) {
    let (trace, start) = (trace, floor)
    let own = requests.filter { trace.messages[$0].sequence >= operation.sequence }
    while cursor > max(start, operation.started) {
      let earlier = own.filter { trace.messages[$0].sent < cursor }
      // The reply that ends a command may answer any of its attempts.
      let answered = earlier.last { id in
        trace.messages[id].reply.map { trace.messages[$0].answer == .done && trace.messages[$0].arrived == cursor }
          ?? false
      }
      guard let attempt = answered ?? earlier.last else { break }
      floor = max(start, trace.messages[attempt].sent)
      explainAttempt(attempt)
      floor = start
    }
    add(.clientQueue, since: operation.started, at: .clients(operation.site), "its request was not traced")
  }

  private mutating func explainAttempt(_ id: Int) {
    let request = trace.messages[id]
    leaderless = leaderlessSpans(of: request.group)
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

  private mutating func explainRejection(_ id: Int, _ replyID: Int, _ answer: TracedMessage.Answer, at arrived: Instant)
  {
    let request = trace.messages[id]
    let reply = "\(name(request.to)) replied \(answer.rawValue)"
    messages.insert(replyID)
    if answer == .redirect || answer == .unknown {
      let wasElecting = leaderless.contains { $0.part == .election && $0.start <= arrived && request.sent < $0.end }
      let part: DelayPart = wasElecting ? .failover : .retry
      add(part, since: arrived, at: request.from, "backoff after \(reply)", unless: leaderless)
      add(part, since: floor, at: request.from, "a round trip in which \(reply)", unless: leaderless)
    } else {
      add(.retry, since: arrived, at: request.from, "backoff after \(reply)")
      phase = .retry
      addTransit(of: replyID)
      if let turn = request.receivedIn { add(.retry, since: trace.turns[turn].at, at: request.to, reply) }
      addTransit(of: id)
    }
  }

  /// Explains why an attempt had no reply, back to when its server received it.
  private mutating func explainSilence(of id: Int) {
    let request = trace.messages[id]
    let (clients, server) = (request.from, name(request.to))
    let lossInTransit = request.loss ?? request.reply.flatMap { trace.messages[$0].loss }
    let down = loss(of: request.to).flatMap { request.loss == .receiverDown || $0.start >= request.sent ? $0 : nil }
    if let election = leaderless.last(where: { $0.start < cursor }), election.oldLeader.map(Party.node) == request.to,
      down != nil || lossInTransit != nil || request.receivedIn == nil || request.sent < election.end
    {
      let detail = "no reply from the old leader \(server), while there is a new one"
      add(.failover, since: election.start, at: clients, detail, unless: leaderless)
    } else if let down {
      add(down.part, since: down.start, at: clients, "no reply from \(down.detail)")
    }
    switch lossInTransit {
    case .partition: add(.partition, since: floor, at: clients, "no reply from \(server), which is unreachable")
    case .link: add(.retry, since: floor, at: clients, "no reply from \(server): the link lost a message")
    case .inboxFull: add(.cpu, since: floor, at: clients, "no reply from \(server), whose input queue was full")
    case .receiverDown, nil: break
    }
    if let turn = request.receivedIn {
      if isUnderLease(id, until: cursor) { return waitForConflict(since: trace.turns[turn].at, at: request.to) }
      wait(request.isRead ? .readIndex : .quorumWait, since: trace.turns[turn].at, at: request.to, "no quorum in time")
    }
  }

  // MARK: At the server

  /// Explains the time from the turn that received a request to the turn that answered it.
  private mutating func explainService(of id: Int, until turn: Int) {
    let request = trace.messages[id]
    guard let first = request.receivedIn, first != turn else { return }
    let (trace, since, server) = (trace, trace.turns[first].at, request.to)
    guard request.isRead else {
      return explainWait(.quorumWait, since: since, at: server, "waits for the entry to commit") {
        $0.explainApplying(request.after.last, in: turn)
      }
    }
    let applying = "waits to apply the read index"
    let confirming = "waits for the next ReadIndex round"
    if trace.turns[first].role == .leader {
      // A leader's read index is its commit index on receipt.
      if trace.turns[turn].before.applied < request.after.commit {
        return explainWait(.applyWait, since: since, at: server, applying) {
          $0.explainApplying(request.after.commit, in: turn)
        }
      }
      return explainWait(.readIndex, since: since, at: server, confirming) { $0.explainConfirmation(in: turn) }
    }
    if isUnderLease(id, until: trace.turns[turn].at) { return waitForConflict(since: since, at: server) }
    // Other replicas use the next read index that they ask for.
    let asked = trace.messages[id...].first {
      $0.kind == .readIndexRequest && $0.from == server && $0.sentIn ?? -1 >= first
    }
    let response = latestInput(upTo: turn) { $0.kind == .readIndexResponse && $0.round == asked?.round }
    if let response, let index = trace.messages[response].index, let received = trace.messages[response].receivedIn {
      explainWait(.applyWait, since: trace.turns[received].at, at: server, applying) {
        $0.explainApplying(index, in: turn)
      }
    }
    explainWait(.readIndex, since: since, at: server, confirming) { path in
      let cause = response ?? trace.turns[turn].inputs.last { trace.messages[$0].kind != .request }
      if let cause { path.follow(cause, for: .response) }
    }
  }

  /// Whether a read waited at the holder of a lease, which asked for no read index.
  private func isUnderLease(_ id: Int, until end: Instant) -> Bool {
    let request = trace.messages[id]
    guard request.isRead, let first = request.receivedIn, trace.turns[first].role != .leader else { return false }
    let hasAsked = trace.messages[id...].prefix { $0.sent <= end }.contains {
      [.readIndexRequest, .quorumReadRequest].contains($0.kind) && $0.from == request.to && $0.sentIn ?? -1 >= first
    }
    return !hasAsked
      && trace.messages.contains { [.leaseGrant, .invalidation].contains($0.kind) && $0.to == request.to }
  }

  private mutating func waitForConflict(since: Instant, at server: Party) {
    wait(.conflictWait, since: since, at: server, "waits under its read lease for a conflicting write to be applied")
  }
}
