/// Taking in what the source sends.
extension ObserverNode {
  /// Accepts entries from any sender and stream, since they are committed. Only messages from the current source count
  /// for its liveness and for gap detection.
  mutating func handleFeedEntries(_ message: FeedEntries, from: NodeID) {
    if from == source { checkSource(by: message) }
    observeTerm(message.term, leader: message.leader)
    if case .some = arriving { return }
    guard message.lastIndex > last.index else { return }
    guard message.previous.index <= last.index else {
      if from == source, message.stream == stream { hasGap = true }
      return
    }
    let skipped = last.index - message.previous.index
    let joint = skipped == 0 ? message.previous.term : message.entries[skipped - 1].term
    guard joint == last.term else {
      isContradicted = true
      return
    }
    let run = CommittedRun(previous: last, entries: message.entries[skipped...])
    effects.entries.append(run)
    last = LogPosition(index: message.lastIndex, term: message.entries[message.entries.count - 1].term)
    resolveQuorumRead()
    // More is asked for before the source runs out of room, in entries or in bytes.
    unaskedBytes += run.entries.cost
    if last.index - askedFrom >= Int(settings.window) / 2 || unaskedBytes >= ObserverNode.bytesForRequest { request() }
  }

  mutating func handleFeedSnapshot(_ message: FeedSnapshot, from: NodeID) {
    guard from == source, message.stream == stream else { return }
    recordResponse()
    let description = message.snapshot.value
    guard description.last.index > last.index else { return }
    var snapshot = Arriving(description: description)
    if let arriving {
      if arriving.description == description {
        if arriving.isComplete { return }
        snapshot = arriving
      } else if message.offset > 0, arriving.description.last.index >= description.last.index {
        // A late chunk of an older snapshot.
        return
      }
    }
    if message.offset > snapshot.received {
      snapshot.early.keep(message, limit: ObserverNode.longestEarly)
      arriving = snapshot
    }
    guard message.offset == snapshot.received else { return }
    var chunk: FeedSnapshot? = message
    while let next = chunk {
      effects.snapshotChunks.append(next)
      snapshot.received += next.bytes.count
      snapshot.isComplete = next.isLast
      chunk = next.isLast ? nil : snapshot.early.removeChunk(at: snapshot.received)
    }
    arriving = snapshot
    if !snapshot.isComplete { request() }
  }

  /// Whether the node is waiting for its host to restore the snapshot. False if the stream has restarted meanwhile: the
  /// host must then keep its state, because the new stream continues from it.
  public func isAwaiting(_ snapshot: SnapshotDescription) -> Bool { arriving?.description == snapshot }

  /// The last entry of the snapshot that is arriving; nil when none is.
  package var incomingSnapshot: LogIndex? {
    // Mutating, since every read asks and the node would be copied otherwise.
    mutating get { arriving?.description.last.index }
  }

  /// Reports that the host has restored the snapshot.
  public mutating func snapshotInstalled(_ snapshot: SnapshotDescription, at now: Instant) {
    observe(now)
    guard arriving?.description == snapshot else { return }
    arriving = nil
    last = snapshot.last
    resolveQuorumRead()
    counters.snapshots += 1
    restartStream()
    request()
  }

  /// Reports that the snapshot could not be restored. The observer requests it from another source, if any.
  public mutating func snapshotRefused(_ snapshot: SnapshotDescription, at now: Instant) {
    observe(now)
    guard arriving?.description == snapshot else { return }
    changeSource()
  }

  /// A member that was removed without learning of it, or is cut off from the leader, keeps replying that it has nothing new.
  /// Such replies must not keep the observer with it.
  private mutating func checkSource(by message: FeedEntries) {
    // Position zero is sent while a snapshot is being prepared.
    guard message.entries.isEmpty, message.previous.index > .zero, message.previous.index <= last.index else {
      return recordResponse()
    }
    if isTryingNearerSource, !hasAnswered, message.leader == nil, leader != nil, message.term <= term {
      changeSource()
    } else if last.index >= knownCommit {
      recordResponse()
    }
  }

  private mutating func recordResponse() {
    heard = now
    hasAnswered = true
    sourceTimeout = settings.sourceTimeout
    guard let place = sources.firstIndex(where: { $0.node == source }) else { return }
    sources[place].failures = 0
  }

  private mutating func observeTerm(_ newTerm: Term, leader newLeader: NodeID?) {
    if newTerm > term {
      term = newTerm
      leader = newLeader
    } else if newTerm == term, let newLeader {
      leader = newLeader
    }
  }

  // MARK: Asking

  /// Asks the source for what follows.
  mutating func request() {
    requestDeadline = now + settings.requestInterval
    guard let source else { return }
    let want: FeedRequest.Want
    if let arriving {
      want = .snapshot(last: arriving.description.last.index, offset: arriving.received)
    } else {
      want = .entries(after: last, window: settings.window)
      askedFrom = last.index
      unaskedBytes = 0
    }
    send(.feedRequest(FeedRequest(stream: stream, want: want)), to: source)
  }

  /// Starts a new stream from the current position, which makes messages in flight stale.
  mutating func restartStream() {
    stream = FeedStream(stream.rawValue + 1)
    hasGap = false
    arriving = nil
    counters.streamsRestarted += 1
  }

  /// Switches to a better source or, after a timeout or rejection, to the one with the fewest consecutive failures.
  ///
  /// The backoff doubles with each failure. Otherwise the observer could cycle for ever through a few dead or lagging
  /// nearby sources, each of whose backoffs expires while it waits for the others.
  mutating func changeSource() {
    let wasSilent = now >= heard + settings.sourceTimeout
    let makesRoom = !wasSilent && hasBetterSource
    // Back off: if the round trip exceeds the timeout, no source would ever respond in time.
    if wasSilent { sourceTimeout = min(sourceTimeout * 2, settings.sourceTimeout * ObserverNode.longestTimeout) }
    // Who makes room for a better source has done nothing wrong, unless it was silent.
    if let old = sources.firstIndex(where: { $0.node == source }), !makesRoom {
      let factor = min(1 << Int64(min(sources[old].failures, 62)), ObserverNode.longestAvoidance)
      sources[old].avoidedUntil = now + settings.sourceAvoidance * factor
      sources[old].failures += 1
    }
    source = makesRoom ? nearestSource : soundestSource
    isTryingNearerSource = makesRoom
    counters.sourceChanges += 1
    heard = now
    hasAnswered = false
    restartStream()
    request()
  }

  /// Whether a preferred source may be retried. The current source gets time to respond first.
  var hasBetterSource: Bool {
    guard hasAnswered, case .none = arriving, let best = nearestSource, best != source else { return false }
    guard let current = sources.first(where: { $0.node == source }) else { return true }
    return current.avoidedUntil <= now
  }

  /// The first source that was neither silent nor refused lately.
  private var nearestSource: NodeID? {
    if settings.feed == .leader, let leader, mayAsk(leader) { return leader }
    return sources.first { $0.avoidedUntil <= now }?.node ?? longestAvoided
  }

  /// Of the sources that were neither silent nor refused lately, the first of those that were so least often.
  private var soundestSource: NodeID? {
    if settings.feed == .leader, let leader, mayAsk(leader) { return leader }
    var soundest: Source?
    for candidate in sources where candidate.avoidedUntil <= now && candidate.failures < soundest?.failures ?? .max {
      soundest = candidate
    }
    return soundest?.node ?? longestAvoided
  }

  private var longestAvoided: NodeID? { sources.min { $0.avoidedUntil < $1.avoidedUntil }?.node }

  /// Whether a node that is believed to lead may be asked: one that the host no longer lists is gone.
  private func mayAsk(_ node: NodeID) -> Bool {
    sources.contains { $0.node == node && $0.avoidedUntil <= now }
  }
}
