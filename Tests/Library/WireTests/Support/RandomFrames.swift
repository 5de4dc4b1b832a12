@testable import Raft
@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

/// Generates frames with random contents, including extreme numbers.
struct RandomFrames {
  var random: RandomSource
  /// Whether most numbers are small and node lists are sorted, so that nodes accept the messages.
  let isPlausible: Bool

  init(seed: UInt64, isPlausible: Bool = false) {
    random = RandomSource(seed: seed)
    self.isPlausible = isPlausible
  }

  /// A frame of each kind, so that none is forgotten when one is added.
  mutating func frame(_ kind: FrameKind) -> Frame {
    switch kind {
    case .hello: .hello(hello())
    case .helloReply: .helloReply(helloReply())
    case .ping: .ping(Ping(sentAt: instant()))
    case .pong: .pong(Pong(pingSentAt: instant(), sentAt: instant()))
    case .rest: .rest(QuiescenceNotice(term: term(), last: index()))
    case .clientRequest: .clientRequest(clientRequest())
    case .shardRequest: .shardRequest(shardRequest())
    case .clientReply: .clientReply(clientReply())
    case .adminRequest: .adminRequest(AdminRequest(id: number(), order: adminOrder()))
    case .adminReply: .adminReply(AdminReply(id: number(), answer: adminAnswer()))
    default: .message(envelope(message(kind)!))
    }
  }

  // MARK: Parts

  mutating func below(_ bound: Int) -> Int { Int(random.next(below: UInt64(bound))) }
  mutating func isTrue() -> Bool { random.nextBool(probability: 0.5) }

  mutating func number() -> UInt64 {
    if isPlausible, below(20) > 0 { return UInt64(below(7)) }
    return switch below(6) {
    case 0: 0
    case 1: .max
    case 2: UInt64(Int64.max)
    case 3: UInt64(below(100))
    default: random.next()
    }
  }

  mutating func bytes(_ most: Int = 40) -> [UInt8] {
    (0..<below(most + 1)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
  }

  mutating func text() -> String { ["", "us-east-1", "ĉe ni", "a"][below(4)] }
  mutating func key() -> Key { Key(bytes(20)) }
  mutating func instant() -> Instant { Instant(nanoseconds: Int64(bitPattern: number())) }
  mutating func span() -> TimeSpan { TimeSpan(nanoseconds: Int64(bitPattern: number())) }
  mutating func count() -> Int { Int(number() & UInt64(Int.max)) }
  mutating func term() -> Term { Term(number()) }
  mutating func index() -> LogIndex { LogIndex(number()) }
  mutating func round() -> Round { Round(number()) }
  mutating func position() -> LogPosition { LogPosition(index: index(), term: term()) }
  /// A node ID other than the sentinel for none.
  mutating func node() -> NodeID { NodeID(UInt32(truncatingIfNeeded: number()) & 0x7FFF_FFFF) }
  mutating func optionalNode() -> NodeID? { isTrue() ? node() : nil }

  mutating func nodes() -> [NodeID] {
    let nodes = (0..<below(5)).map { _ in node() }
    return isPlausible ? Set(nodes).sorted() : nodes
  }

  mutating func configuration() -> Configuration {
    Configuration(
      voters: nodes(), outgoing: nodes(), learners: nodes(), learnersNext: nodes(), leavesAutomatically: isTrue())
  }

  mutating func change() -> ConfigurationChange {
    let steps = nodes().map { node -> ConfigurationChange.Step in
      [.addVoter(node), .addLearner(node), .remove(node)][below(3)]
    }
    return ConfigurationChange(steps, transition: [.automatic, .jointThenLeave, .jointUntilTold][below(3)])
  }

  mutating func entries() -> [Entry] {
    (0..<below(6)).map { _ in
      switch below(4) {
      case 0: Entry(term: term(), payload: .empty)
      case 1: Entry(term: term(), payload: .configuration(change()))
      default: Entry(term: term(), payload: .command(bytes(200)))
      }
    }
  }

  mutating func snapshot() -> SnapshotDescription {
    SnapshotDescription(last: position(), configuration: configuration())
  }

  mutating func append() -> AppendEntries {
    AppendEntries(term: term(), round: round(), previous: position(), commit: index(), entries: entries())
  }

  mutating func survey() -> Enlistment.Survey {
    Enlistment.Survey(
      asked: instant(),
      paths: nodes().map {
        Enlistment.Path(member: $0, roundTrip: isTrue() ? TimeSpan(nanoseconds: Int64(number() >> 1)) : nil)
      })
  }

  mutating func envelope(_ message: Message) -> Envelope {
    Envelope(from: node(), to: node(), message: message, via: optionalNode())
  }

  // MARK: Messages

  mutating func message(_ kind: FrameKind) -> Message? {
    switch kind {
    case .preVoteRequest:
      PreVoteRequest(term: term(), last: position()).with(\.committed, position()).wrapped
    case .preVoteResponse:
      PreVoteResponse(term: term(), isGranted: isTrue(), committed: position()).with(\.isProvisional, isTrue()).wrapped
    case .voteRequest:
      VoteRequest(term: term(), last: position(), isTransfer: isTrue()).with(\.committed, position()).wrapped
    case .voteResponse:
      VoteResponse(term: term(), isGranted: isTrue(), committed: position()).with(\.isProvisional, isTrue()).wrapped
    case .transferProbe: TransferProbe(term: term(), round: round(), target: node(), elector: node()).wrapped
    case .appendEntries: .appendEntries(append())
    case .appendAccepted: .appendAccepted(AppendAccepted(term: term(), round: round(), match: index()))
    case .appendRejected:
      .appendRejected(AppendRejected(term: term(), round: round(), previous: index(), hint: position()))
    case .heartbeat: .heartbeat(heartbeat())
    case .heartbeatResponse: .heartbeatResponse(heartbeatResponse())
    case .installSnapshot: .installSnapshot(installSnapshot())
    case .snapshotReceived: .snapshotReceived(snapshotReceived())
    case .timeoutNow: .timeoutNow(TimeoutNow(term: term(), last: position()))
    case .readIndexRequest: .readIndexRequest(ReadIndexRequest(term: term(), id: ReadID(number())))
    case .readIndexResponse:
      .readIndexResponse(ReadIndexResponse(term: term(), id: ReadID(number()), index: isTrue() ? index() : nil))
    case .relayAppend: .relayAppend(relayAppend())
    case .relayNotice:
      .relayNotice(
        RelayNotice(
          term: term(), incarnation: Incarnation(number()), reason: isTrue() ? .gap(node()) : .overloaded))
    case .carriedResponses: .carriedResponses(CarriedResponses(envelopes: responses()))
    case .enlistment:
      .enlistment(
        Enlistment(
          incarnation: Incarnation(number()), locality: Locality(UInt16(truncatingIfNeeded: number())),
          capacity: UInt16(truncatingIfNeeded: number()), isRetiring: isTrue(),
          feed: isTrue() ? Enlistment.Holdings(term: term(), end: index(), commit: index()) : nil,
          survey: survey()))
    case .enlistmentAnswer:
      .enlistmentAnswer(EnlistmentAnswer(term: term(), leader: optionalNode(), asked: instant()))
    case .feedRequest:
      .feedRequest(
        FeedRequest(
          stream: FeedStream(number()),
          want: isTrue()
            ? .entries(after: position(), window: UInt32(truncatingIfNeeded: number()))
            : .snapshot(last: index(), offset: count()), conditions: conditions()))
    case .feedEntries:
      .feedEntries(
        FeedEntries(
          stream: FeedStream(number()), term: term(), previous: position(), entries: entries(),
          leader: optionalNode(), progress: progress()))
    case .feedSnapshot:
      .feedSnapshot(
        FeedSnapshot(
          stream: FeedStream(number()), snapshot: snapshot(), offset: count(), bytes: bytes(), isLast: isTrue()))
    case .feedRefusal: .feedRefusal(feedRefusal())
    case .quorumReadRequest: .quorumReadRequest(QuorumReadRequest(id: ReadID(number())))
    case .quorumReadResponse:
      .quorumReadResponse(
        QuorumReadResponse(
          id: ReadID(number()), term: term(), last: index(), configuration: isTrue() ? configuration() : nil))
    case .leaseRequest: LeaseRequest(term: term(), incarnation: Incarnation(number()), sent: instant()).wrapped
    case .leaseGrant:
      LeaseGrant(term: term(), incarnation: Incarnation(number()), requested: instant(), span: span(), floor: index())
        .wrapped
    case .leaseRelease: LeaseRelease(term: term(), incarnation: Incarnation(number()), through: instant()).wrapped
    case .leaseRecall: LeaseRecall(term: term()).wrapped
    case .invalidation: Invalidation(term: term(), previous: index(), last: index(), footprint: footprint()).wrapped
    case .invalidationAck: InvalidationAck(term: term(), incarnation: Incarnation(number()), covered: index()).wrapped
    case .relayOffer: RelayOffer(isRetiring: isTrue()).wrapped
    case .feedCancel: FeedCancel(stream: FeedStream(number())).wrapped
    case .feedKeepAlive:
      FeedKeepAlive(stream: FeedStream(number()), term: term(), leader: optionalNode(), progress: progress()).wrapped
    case .delegateBusy: DelegateBusy(term: term()).wrapped
    case .leaderQuery: LeaderQuery().wrapped
    case .leaderReply: LeaderReply(term: term(), leader: optionalNode()).wrapped
    case .hello, .helloReply, .ping, .pong, .rest, .clientRequest, .shardRequest, .clientReply, .adminRequest,
      .adminReply:
      nil
    }
  }

  private mutating func small<Number: FixedWidthInteger>() -> Number { Number(truncatingIfNeeded: number()) }

  private mutating func heartbeat() -> Heartbeat {
    var heartbeat = Heartbeat(term: term(), round: round(), commit: index())
    if isTrue() { (heartbeat.firstNeeded, heartbeat.backlogSource) = (index(), optionalNode()) }
    if heartbeat.firstNeeded != .zero { heartbeat.firstUncopied = index() }
    return heartbeat
  }

  private mutating func heartbeatResponse() -> HeartbeatResponse {
    var response = HeartbeatResponse(term: term(), round: round(), storage: StorageCondition.allCases[below(3)])
    (response.isStorageSlow, response.isLeaving, response.isEjected) = (isTrue(), isTrue(), isTrue())
    (response.isStopping, response.isLogFull, response.ignoredCandidate) = (isTrue(), isTrue(), optionalNode())
    (response.priority, response.fetch) = (small(), [.idle, .catchingUp, .live][below(3)])
    response.leasePromise = max(.zero, span())
    response.storageDelay = max(.zero, span())
    if response.storageDelay > .zero { (response.received, response.diskDelay) = (index(), max(.zero, span())) }
    return response
  }

  private mutating func installSnapshot() -> InstallSnapshot {
    var chunk = InstallSnapshot(
      term: term(), round: round(), snapshot: snapshot(), offset: count(), bytes: bytes(), isLast: isTrue())
    (chunk.delegate, chunk.retainedEntries, chunk.recallsDelegate) = (optionalNode(), small(), isTrue())
    return chunk
  }

  private mutating func snapshotReceived() -> SnapshotReceived {
    var response = SnapshotReceived(
      term: term(), round: round(), last: index(), progress: isTrue() ? .installed : .wanted(offset: count()))
    response.isDelegated = isTrue()
    return response
  }

  private mutating func relayAppend() -> RelayAppend {
    var batch = RelayAppend(
      append: append(), incarnation: isTrue() ? Incarnation(number()) : nil, assignment: small(),
      targets: nodes().map { RelayTarget(node: $0, next: index()) })
    batch.leader = optionalNode()
    for place in batch.targets.indices { batch.targets[place].descendants = small() }
    return batch
  }

  private mutating func conditions() -> FeedConditions {
    var conditions = FeedConditions(
      mostFeeds: small(), depth: small(), acceptsLeader: isTrue(), needsSnapshot: isTrue())
    conditions.needsEntries = isTrue()
    return conditions
  }

  private mutating func progress() -> FeedProgress {
    var progress = FeedProgress(depth: small(), isCatchingUp: isTrue())
    (progress.mergesReads, progress.sibling) = (isTrue(), optionalNode())
    return progress
  }

  private mutating func feedRefusal() -> FeedRefusal {
    var refusal = FeedRefusal(stream: FeedStream(number()))
    if isTrue() { refusal.load = SourceLoad(feeds: small(), depth: small(), isBusy: isTrue(), isSaturated: isTrue()) }
    return refusal
  }

  private mutating func footprint() -> Raft.Footprint {
    var footprint = Raft.Footprint()
    for _ in 0..<below(5) { footprint.insert(small()) }
    if below(4) == 0 { footprint.insertEverything() }
    return footprint
  }

  private mutating func responses() -> [Envelope] {
    (0..<below(5)).map { _ in envelope(message(isTrue() ? .appendAccepted : .appendRejected)!) }
  }
}

extension PeerMessage {
  fileprivate func with<Value>(_ field: WritableKeyPath<Self, Value>, _ value: Value) -> Self {
    var message = self
    message[keyPath: field] = value
    return message
  }
}
