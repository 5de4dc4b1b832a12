import Raft
import RaftExperimentEngine
import RaftSimulation

/// Finds what made a node act, by matching log indices, rounds and terms with those of its inputs.
extension CriticalPath {
  /// Why the path waited for a message.
  enum Purpose {
    /// It carries or acks this entry.
    case entry(LogIndex)
    /// It says that this entry is committed.
    case commit(LogIndex)
    /// It is part of a round trip.
    case response
  }

  /// Longer chains are a queue that drains one window at a time; the rest counts as a wait where the chain ends.
  private static let maximumDepth = 48

  private static let acks: [FrameKind] = [
    .appendAccepted, .appendRejected, .heartbeatResponse, .carriedResponses, .snapshotReceived,
  ]

  // MARK: Searching

  /// A node's latest turn, from `turn` back to the floor, that satisfies a condition.
  private func latestTurn(upTo turn: Int, where matches: (SimulationTrace.Turn) -> Bool) -> Int? {
    var next: Int? = turn
    while let id = next, trace.turns[id].at >= floor {
      if matches(trace.turns[id]) { return id }
      next = trace.turns[id].previous
    }
    return nil
  }

  /// The latest such input of a node.
  func latestInput(upTo turn: Int, where matches: (TracedMessage) -> Bool) -> Int? {
    func input(of turn: SimulationTrace.Turn) -> Int? { turn.inputs.last { matches(trace.messages[$0]) } }
    return latestTurn(upTo: turn) { input(of: $0) != nil }.flatMap { input(of: trace.turns[$0]) }
  }

  private func receipt(of id: Int?) -> Instant {
    id.flatMap { trace.messages[$0].receivedIn }.map { trace.turns[$0].at } ?? floor
  }

  // MARK: Milestones

  /// A node applies an entry once it is committed and on its own disk: explains the later of the two.
  mutating func explainApplying(_ index: LogIndex, in turn: Int) {
    let before = trace.turns[turn].before
    if before.commit >= index, before.durable < index { return explainDurability(of: index, in: turn) }
    explainCommit(of: index, upTo: turn)
  }

  private mutating func explainCommit(of index: LogIndex, upTo latest: Int) {
    guard let id = latestTurn(upTo: latest, where: { $0.before.commit < index && index <= $0.after.commit }) else {
      return
    }
    let (trace, turn) = (trace, trace.turns[id])
    wait(phase, since: turn.at, at: .node(turn.node), "the commit index waits to be sent")
    let inputs = turn.inputs.filter { trace.messages[$0].kind != .clientRequest }
    // An observer applies its feed at the end of the turn, so none of its inputs moves the index.
    let feed = inputs.last { [.feedEntries, .feedSnapshot].contains(trace.messages[$0].kind) }
    let cause = inputs.first { trace.messages[$0].before.commit < index && index <= trace.messages[$0].after.commit }
    if let cause, [.invalidationAck, .leaseRelease].contains(trace.messages[cause].kind) {
      let detail = "waits for the lease holder \(name(trace.messages[cause].from))"
      return explainWait(.holderWait, since: floor, at: .node(turn.node), detail) { $0.follow(cause, for: .response) }
    }
    // Only the expiry of a read lease lets a leader commit without an input.
    if cause == nil, turn.role == .leader, turn.hadTimeout, turn.before.durable >= index {
      return explainWait(
        .holderWait, since: floor, at: .node(turn.node), "waits for the read lease of a silent holder to expire")
    }
    guard let cause = cause ?? feed else { return explainDurability(of: index, in: id) }
    follow(cause, for: Self.acks.contains(trace.messages[cause].kind) ? .entry(index) : .commit(index))
  }

  private mutating func explainDurability(of index: LogIndex, in turn: Int) {
    guard trace.turns[turn].sync != nil else { return }
    let append = latestInput(upTo: turn) {
      $0.kind != .clientRequest && $0.before.last < index && index <= $0.after.last
    }
    addSync(before: trace.turns[turn], since: receipt(of: append))
    if let append { follow(append, for: .entry(index)) }
  }

  /// Explains what let a leader confirm a read in a turn.
  mutating func explainConfirmation(in turn: Int) {
    let acks = trace.turns[turn].inputs.filter { Self.acks.contains(trace.messages[$0].kind) }
    if let ack = acks.last(where: { trace.messages[$0].hadEffect }) ?? acks.last { follow(ack, for: .response) }
  }

  /// Explains an election that was won in a turn, back to the start of the winning campaign.
  mutating func explainCampaign(wonIn turn: Int) {
    phase = .voting
    let vote = trace.turns[turn].inputs.first { trace.messages[$0].kind == .voteResponse }
    if let vote { follow(vote, for: .response) } else { explainCandidacy(upTo: turn) }
  }

  /// A candidate makes its term durable before it asks for votes.
  private mutating func explainCandidacy(upTo turn: Int) {
    guard let id = latestTurn(upTo: turn, where: { $0.before.term < $0.after.term }) else { return }
    addSync(before: trace.turns[turn], since: trace.turns[id].at)
    let cause = trace.turns[id].inputs.last { [.preVoteResponse, .timeoutNow].contains(trace.messages[$0].kind) }
    if let cause { follow(cause, for: .response) }
  }

  // MARK: Messages

  /// Adds a message that was received at the cursor, and then what made its sender send it.
  mutating func follow(_ id: Int, for purpose: Purpose) {
    addTransit(of: id)
    let message = trace.messages[id]
    guard cursor > floor, depth < Self.maximumDepth, let turn = message.sentIn else { return }
    depth += 1
    defer { depth -= 1 }
    if let batch = batchRelayedByFollower(as: message, in: turn) {
      wait(holdingPart, since: receipt(of: batch), at: message.from, "waits to be relayed to \(name(message.to))")
      return follow(batch, for: purpose)
    }
    var entry: LogIndex?
    switch purpose {
    case .commit(let index): return explainCommit(of: index, upTo: turn)
    case .entry(let index): entry = index
    case .response: break
    }
    let (before, after) = (trace.turns[turn].before, trace.turns[turn].after)
    switch message.kind {
    case .appendAccepted:
      let synced = [entry, message.index].compactMap { $0 }.first { before.durable < $0 && $0 <= after.durable }
      if let synced { return explainDurability(of: synced, in: turn) }
      followRequest(of: message, [.appendEntries, .relayAppend], for: purpose)
    case .appendRejected: followRequest(of: message, [.appendEntries, .relayAppend], for: .response)
    case .heartbeatResponse: followRequest(of: message, [.heartbeat], for: .response)
    case .preVoteResponse: followRequest(of: message, [.preVoteRequest], for: .response)
    case .voteResponse: followRequest(of: message, [.voteRequest], for: .response)
    case .quorumReadResponse: followRequest(of: message, [.quorumReadRequest], for: .response)
    case .invalidationAck: followRequest(of: message, [.invalidation], for: .response)
    case .snapshotReceived: followRequest(of: message, [.installSnapshot], for: .response)
    case .carriedResponses: followRequest(of: message, Self.acks, for: purpose)
    case .voteRequest: explainCandidacy(upTo: turn)
    case .readIndexResponse:
      let request = latestInput(upTo: turn) {
        $0.kind == .readIndexRequest && $0.from == message.to && $0.round == message.round
      }
      if trace.turns[turn].role == nil {
        // An observer forwards the reply to a request of its own.
        let reply = latestInput(upTo: turn) { [.readIndexResponse, .quorumReadResponse].contains($0.kind) }
        explainWait(.readIndex, since: receipt(of: request), at: message.from, "waits for its next ReadIndex request") {
          if let reply { $0.follow(reply, for: .response) }
        }
      } else {
        explainWait(.readIndex, since: receipt(of: request), at: message.from, "waits for the next ReadIndex round") {
          $0.explainConfirmation(in: turn)
        }
      }
      if let request { follow(request, for: .response) }
    case .appendEntries where trace.turns[turn].role == nil:
      let batch = latestInput(upTo: turn) { input in
        guard input.kind == .relayAppend, let previous = input.previous, let last = input.index else { return false }
        return entry.map { previous < $0 && $0 <= last } ?? (input.round == message.round)
      }
      wait(holdingPart, since: receipt(of: batch), at: message.from, "waits to be relayed to \(name(message.to))")
      if let batch { follow(batch, for: purpose) }
    case .appendEntries, .relayAppend, .installSnapshot, .heartbeat:
      explainLateSend(of: id, in: turn, isEntry: entry != nil)
    default: break
    }
  }

  /// A follower relays in the turn in which the batch arrives.
  private func batchRelayedByFollower(as message: TracedMessage, in turn: Int) -> Int? {
    guard message.kind == .appendEntries, trace.turns[turn].role != nil else { return nil }
    return trace.turns[turn].inputs.last {
      let input = trace.messages[$0]
      return input.kind == .relayAppend && input.round == message.round && input.index == message.index
    }
  }

  private var holdingPart: DelayPart { phase == .quorumWait ? .replicationQueue : phase }

  /// Follows the input that a response answers.
  private mutating func followRequest(of response: TracedMessage, _ kinds: [FrameKind], for purpose: Purpose) {
    guard let turn = response.sentIn else { return }
    let request = latestInput(upTo: turn) { kinds.contains($0.kind) && (response.round ?? $0.round) == $0.round }
    addSync(before: trace.turns[turn], since: receipt(of: request))
    wait(holdingPart, since: receipt(of: request), at: response.from, "\(response.name) waits to be sent")
    if let request { follow(request, for: purpose) }
  }

  /// Explains why a leader sent a message later than the floor: a full window, a lost secretary, or batching.
  private mutating func explainLateSend(of id: Int, in sentIn: Int, isEntry: Bool) {
    let (trace, message, turn) = (trace, trace.messages[id], trace.turns[sentIn])
    let ack = turn.inputs.last { input in
      Self.acks.contains(trace.messages[input].kind)
        && (message.kind == .relayAppend || trace.messages[input].from == message.to)
    }
    let detail = "\(message.name) waits to be sent to \(name(message.to))"
    if isEntry, !turn.hadTimeout, let ack {
      follow(ack, for: trace.messages[ack].index.map { .entry($0) } ?? .response)
    }
    let earlier = trace.messages[..<id].reversed().prefix { $0.sent >= floor }
    for lost in earlier where lost.kind == .relayAppend && lost.from == message.from {
      guard lost.loss == .receiverDown, lost.sent < cursor, let down = loss(of: lost.to),
        lost.to != message.to
      else { continue }
      add(
        down.part, since: max(lost.sent, down.start), at: message.from, "no ack through \(down.detail)",
        cause: down.cause)
    }
    // A follower that was unreachable delayed the commit only if the others did too, so the waiter's diagnosis comes first.
    var cause = causeOfWait(since: floor)
    if cause == nil, case .node(let follower) = message.to {
      cause = diagnosis(since: floor).cause(between: turn.node, and: follower, needsDisk: isEntry)
    }
    wait(holdingPart, since: floor, at: message.from, detail, cause: cause)
  }
}
