/// An observer's subscription: it chooses the source, requests the feed from it, and assembles its snapshots.
///
/// A source that has responded is kept until another accepts, so one that is only slow or briefly partitioned can
/// resume where it left off. Its owner calls ``drain(into:)`` after every event.
struct FeedSubscriber: Sendable {
  /// It reports its progress after this many bytes of entries, often enough to keep the link busy.
  private static var bytesForRequest: Int { 128 << 10 }
  /// The maximum bytes of out-of-order snapshot chunks to buffer.
  private static var longestEarly: Int { 16 << 20 }

  private(set) var sources: SourceTable
  /// All that the host has listed; `sources` has a sample of them.
  private var candidates: [FeedCandidate] = []
  private var shape = FeedTreeShape(observers: 1)
  /// The subscription in use.
  private(set) var upstream: Upstream?
  /// One at another source that is to replace it.
  private var trial: Upstream?
  private(set) var arriving = SnapshotAssembler<FeedSnapshot>()
  /// The newest stream ID.
  private(set) var stream: FeedStream
  /// When any source last responded.
  private(set) var lastFed: Instant
  /// The timeout for a new source's first response. It doubles after each source that timed out.
  private var firstTimeout: TimeSpan
  /// How many hops it is from the leader.
  private(set) var depth = UInt8.max
  /// Until then, observers below it may not know that its depth has grown, and pass for shortcuts.
  private var depthSettles = Instant.zero
  /// The position of the last request.
  private var askedFrom = LogIndex.zero
  /// The bytes of entries received since the last request.
  private var unaskedBytes = 0
  /// How often it has asked a member for the leader.
  private var polls = 0
  /// When ``supervise(_:)`` is due.
  private(set) var deadline: Instant
  private(set) var sourceChanges = 0
  private(set) var streamsRestarted = 0
  private var messages: ContiguousArray<Envelope> = []

  init(incarnation: Incarnation, _ state: ObserverState) {
    sources = SourceTable(state.settings)
    stream = FeedStream(incarnation.rawValue << 32)
    firstTimeout = state.settings.sourceTimeout
    lastFed = state.now
    deadline = state.now
  }

  @inline(__always)
  mutating func drain(into outbox: inout ContiguousArray<Envelope>) {
    guard !messages.isEmpty else { return }
    outbox.append(contentsOf: messages)
    messages.removeAll(keepingCapacity: true)
  }

  // MARK: Queries

  @inline(__always)
  var source: NodeID? { upstream?.node }

  /// Whether no other observer is above it, which would find out for it that their source is cut off.
  var isRoot: Bool { source.flatMap { sources.candidate($0) }?.kind != .observer }

  func hasWorkingSource(at now: Instant) -> Bool {
    upstream.map { $0.accepted != nil && !$0.isSilent(at: now) } ?? false
  }

  func owns(_ stream: FeedStream, from sender: NodeID) -> Bool { upstream?.feed.owns(stream, from: sender) == true }

  /// Whether the leader seems to be lost. The source may be slow to say so, and never does unless it is a voter.
  private func suspectsElection(_ state: ObserverState) -> Bool {
    state.leader == nil || state.now >= state.readIndexDue || upstream?.leaderlessSince != nil
  }

  // MARK: The host's events

  mutating func setCandidates(_ listed: [FeedCandidate], _ state: ObserverState) {
    candidates = listed.filter { $0.node != state.id }
    // Hosts list an observer only while it is connected, but a transfer from it outlasts a reconnect.
    if !arriving.isEmpty, let current = source.flatMap({ sources.candidate($0) }), current.kind == .observer,
      !candidates.contains(where: { $0.node == current.node })
    {
      candidates.append(current)
    }
    shape = FeedTreeShape(observers: 1 + candidates.count { $0.kind == .observer })
    sources.replace(with: PeerSample.of(candidates, for: state.id, inUse: [source, trial?.node]))
    if let node = trial?.node, !sources.contains(node) { endTrial(state) }
    if let source, !sources.contains(source) {
      upstream = nil
      deadline = state.now
    }
  }

  /// Records that reads have waited in vain for entries since a time, and returns whether to keep the source.
  ///
  /// A near source that delivers is usually catching up itself, and one at another site would have to send a second copy over
  /// the WAN. Any other source of a backlog would start slowly again. So the observer leaves these only if they stay late.
  mutating func toleratesLateEntries(since asked: Instant, at now: Instant, _ state: ObserverState) -> Bool {
    let nearest = sources.members.compactMap { sources.candidate($0)?.distance }.min() ?? .max
    guard state.lastProgress >= asked, let current = source.flatMap({ sources.candidate($0) }),
      current.distance <= nearest || !state.isCaughtUp
    else { return false }
    sources.outliers.recordPause(now - asked, of: current.node, at: now)
    return true
  }

  mutating func recordLostConnection(_ state: ObserverState) {
    if arriving.isEmpty { return abandonSource(state) }
    // A transfer continues if the connection comes back before another source accepts.
    upstream!.heard = state.now - upstream!.timeout
    deadline = state.now
  }

  /// Continues with the entries after the snapshot that the host has restored.
  mutating func continueAfterSnapshot(_ state: ObserverState) {
    restartStream()
    request(state)
  }

  mutating func skip(_ span: TimeSpan) { sources.skip(span) }

  /// Keeps the feed active, and looks for another source if this one is silent or a better one exists.
  mutating func supervise(_ state: ObserverState) {
    if let silent = trial, silent.isSilent(at: state.now) {
      recordSilence(of: silent, state)
      endTrial(state)
    }
    guard let current = upstream else { return subscribeToBestSource(state) }
    if current.accepted == nil {
      if current.isSilent(at: state.now) {
        recordSilence(of: current, state)
        return subscribeToBestSource(state)
      }
      // The host has found a nearer source in the meantime. Returning to one that rejected it would restart this one's timeout.
      if let better = sources.improvement(on: current.node, at: state.now), sources.isIdle(better),
        better == bestSource(besides: nil, state)
      {
        return subscribeToBestSource(state)
      }
    } else if trial == nil {
      startTrial(besides: current, state)
    }
    if upstream?.feed.hasGap == true { restartStream() }
    request(state)
    requestFromTrial(state)
  }

  /// Gives up the source, and subscribes to the next.
  mutating func abandonSource(_ state: ObserverState) {
    if let source { sources.recordFailure(of: source, at: state.now) }
    subscribeToBestSource(state)
  }

  // MARK: Messages

  /// Judges the sender of entries, before they are appended. Only the source and the one on trial count.
  mutating func judge(_ message: FeedEntries, from: NodeID, _ state: ObserverState) {
    if trial?.feed.owns(message.stream, from: from) == true { judgeTrial(by: message, state) }
    // If a source that is an observer lags, it looks for a better one itself, for its whole subtree.
    guard from == source, isUseful(message, state) || sources.candidate(from)?.kind == .observer else { return }
    // A large entry takes its time from any source.
    if message.entries.first?.cost ?? 0 <= MessageSize.least { judgeGap(state) }
    recordResponse(state)
  }

  mutating func judge(_ keepAlive: FeedKeepAlive, from: NodeID, _ state: ObserverState) {
    judgeTrial(bySnapshotOf: keepAlive.stream, from: from, state)
    guard from == source else { return }
    judgeGap(state)
    recordResponse(state)
  }

  mutating func recordGap() { upstream?.feed.recordGap() }

  mutating func recordEntries(bytes: Int) { unaskedBytes += bytes }

  /// Records what the source says of the feed, and requests more before it exhausts its window, in entries or in bytes.
  mutating func record(_ progress: FeedProgress, leader: NodeID?, _ state: ObserverState) {
    upstream?.progress = progress
    upstream?.recordLeader(leader, at: state.now)
    if exchange(&depth, with: min(progress.depth, .max - 1) + 1) < depth {
      depthSettles = state.now + state.settings.requestInterval * Int64(DownstreamFeeds.deepestSource)
    }
    let entriesForRequest = progress.isCatchingUp ? 1 : max(1, Int(state.settings.window) / 2)
    if state.last.index - askedFrom >= entriesForRequest || unaskedBytes >= Self.bytesForRequest { request(state) }
  }

  /// Records the leader that a source names, and returns whether it is another than before.
  mutating func recordLeader(_ leader: NodeID, _ state: ObserverState) -> Bool {
    guard leader != sources.leader else { return false }
    // A leader that was lost is probably down. It reports no load, so it would otherwise be the first to be tried.
    if suspectsElection(state), let lost = sources.leader { sources.recordFailure(of: lost, at: state.now) }
    sources.leader = leader
    return true
  }

  /// Forwards the chunks that are now in order, and returns whether the observer needs this one's snapshot.
  mutating func receive(
    _ chunk: FeedSnapshot, from: NodeID, _ state: ObserverState, into ordered: inout ContiguousArray<FeedSnapshot>
  ) -> Bool {
    judgeTrial(bySnapshotOf: chunk.stream, from: from, state)
    guard owns(chunk.stream, from: from) else { return false }
    recordResponse(state)
    guard chunk.snapshot.value.last.index > state.last.index else { return false }
    let outcome = arriving.add(chunk, limit: Self.longestEarly, to: &ordered)
    // After a gap, the duplicate acknowledgement tells the source of it.
    if outcome == .new, !arriving.isComplete { request(state) }
    return true
  }

  mutating func receive(_ refusal: FeedRefusal, from: NodeID, _ state: ObserverState) {
    let isTrial = trial?.feed.owns(refusal.stream, from: from) == true
    // Most shortcuts are rejected, which says nothing against the source. The timer tries the next.
    if isTrial, trial?.purpose == .shortcut { return trial = nil }
    // A saturated source's rejection queues behind its data, which may complete a snapshot and so start a new stream.
    let isShed = refusal.load?.isSaturated == true && upstream?.accepted != nil
    guard isTrial || (from == source && (upstream?.feed.stream == refusal.stream || isShed)) else { return }
    if let load = refusal.load {
      sources.record(load, of: from, isReady: state.isReady, at: state.now)
    } else {
      sources.recordFailure(of: from, at: state.now)
    }
    guard isTrial else {
      // An acknowledgement in flight would subscribe it again.
      if let old = upstream.take(), old.accepted != nil { unsubscribe(from: old, state) }
      // Without a pause, the observer would retry in a tight loop when all sources reject it.
      return subscribeToBestSource(onlyIfAvailable: true, state)
    }
    trial = nil
    guard let upstream else { return }
    startTrial(besides: upstream, state)
    requestFromTrial(state)
  }

  // MARK: Judging the source

  /// A member that is behind, cut off from the leader or removed without learning of it keeps replying that it has nothing new.
  /// Such replies must not keep the observer with it.
  private func isUseful(_ message: FeedEntries, _ state: ObserverState) -> Bool {
    // A reply without entries repeats the observer's position, but with its term only if the sender's log has that entry.
    let isLevel = message.previous == state.last && state.last.index >= state.knownCommit
    return !message.entries.isEmpty || message.previous.index > state.last.index
      || message.progress.isCatchingUp || (isLevel && !isCutOff(message, state))
  }

  /// Whether the sender has missed an election, or knows no leader long after the source lost one that others still name.
  private func isCutOff(_ message: FeedEntries, _ state: ObserverState) -> Bool {
    if message.term < state.term, state.leader != nil { return true }
    guard message.leader == nil, let since = upstream?.leaderlessSince else { return false }
    return state.leaderNamed >= since + state.longestSilence
  }

  /// Judges the source by the gap before its message, since it replies to every request.
  private mutating func judgeGap(_ state: ObserverState) {
    // The pause was this observer's own if its timer is late.
    guard let upstream, upstream.accepted != nil, state.isCaughtUp, state.now <= deadline else { return }
    sources.outliers.record(
      gap: state.now - upstream.heard, of: upstream.node, usual: state.settings.requestInterval, at: state.now)
  }

  /// Records that the source is alive and useful.
  private mutating func recordResponse(_ state: ObserverState) {
    guard var current = upstream else { return }
    if current.accepted == nil {
      current.accepted = state.now
      current.timeout = state.settings.sourceTimeout
      firstTimeout = state.settings.sourceTimeout
      sources.recordResponse(of: current.node)
    } else if current.isSilent(at: state.now) {
      // It was slow, not dead.
      current.timeout = min(current.timeout * 2, state.longestSilence)
    }
    current.heard = state.now
    lastFed = state.now
    upstream = current
    if trial?.isImprovement == false { endTrial(state) }
  }

  /// Backs off: if the round trip exceeds the timeout, no source would ever respond in time.
  private mutating func recordSilence(of silent: Upstream, _ state: ObserverState) {
    sources.recordFailure(of: silent.node, at: state.now)
    firstTimeout = min(firstTimeout * 2, state.longestSilence)
  }

  // MARK: Trying other sources

  private mutating func startTrial(besides current: Upstream, _ state: ObserverState) {
    if current.isSilent(at: state.now) {
      // A snapshot transfer in progress gets a longer timeout, because another source would start over.
      guard arriving.isEmpty || state.now >= current.heard + state.settings.sourceTimeout * 4 else { return }
      trial = bestSource(besides: current.node, state).map { newUpstream(at: $0, .replacement, state) }
    } else if state.isReady, arriving.isEmpty, let better = sources.improvement(on: current.node, at: state.now) {
      trial = newUpstream(at: better, .betterRank, state)
    } else if state.isCaughtUp {
      if suspectsElection(state), isRoot { pollMember(state) }
      balanceTree(besides: current, state)
    }
  }

  private mutating func balanceTree(besides current: Upstream, _ state: ObserverState) {
    if let sibling = upstream?.progress?.sibling.take() {
      startTrial(of: sibling, .sibling, besides: current, state)
    } else if depth > shape.depth, state.now >= depthSettles {
      // New observers and orphaned subtrees attach to leaves, so a tree would only ever get deeper.
      var random = RandomSource(
        seed: UInt64(truncatingIfNeeded: state.now.nanoseconds), stream: UInt64(state.id.rawValue))
      startTrial(of: candidates[Int(random.next() % UInt64(candidates.count))].node, .shortcut, besides: current, state)
    }
  }

  /// Tries another observer, also from outside the sample, unless it is further away or may be too weak.
  private mutating func startTrial(
    of node: NodeID, _ purpose: Upstream.Purpose, besides current: Upstream, _ state: ObserverState
  ) {
    guard state.settings.feed == .nearest, node != current.node, let source = sources.candidate(current.node),
      let peer = candidates.first(where: { $0.node == node }), peer.kind == .observer, peer.distance <= source.distance
    else { return }
    sources.replace(with: PeerSample.of(candidates, for: state.id, inUse: [current.node, node]))
    if sources.isSound(node, at: state.now) { trial = newUpstream(at: node, purpose, state) }
  }

  /// A working source is not replaced by one that has to send a snapshot.
  private mutating func judgeTrial(bySnapshotOf stream: FeedStream, from: NodeID, _ state: ObserverState) {
    guard trial?.feed.owns(stream, from: from) == true else { return }
    if trial!.isImprovement { rejectTrial(state) } else { adoptTrial(state) }
  }

  /// A working source is not replaced by one that knows no leader, and no source by one that lags as well.
  private mutating func judgeTrial(by message: FeedEntries, _ state: ObserverState) {
    let lacksLeader = message.leader == nil && state.leader != nil && message.term <= state.term
    if trial!.isImprovement, lacksLeader {
      rejectTrial(state)
    } else if isUseful(message, state) {
      // While the log grows, only entries show that a source is not behind, as it is after a restart.
      let isGrowing = state.now < state.lastProgress + state.settings.requestInterval
      if trial!.isImprovement, message.entries.isEmpty, isGrowing { return }
      adoptTrial(state)
    }
  }

  /// Records that the source on trial has accepted, and switches to it unless the old one may still finish a snapshot.
  private mutating func adoptTrial(_ state: ObserverState) {
    guard var next = trial else { return }
    next.heard = state.now
    next.accepted = next.accepted ?? state.now
    trial = next
    // When a partition heals, both sources reply at about the same time.
    let isRecent = state.now < next.accepted! + state.settings.sourceTimeout
    if !arriving.isEmpty, let upstream, isRecent || !upstream.isSilent(at: state.now) { return }
    if let old = upstream {
      if !next.isImprovement { sources.recordFailure(of: old.node, at: state.now) }
      unsubscribe(from: old, state)
    }
    upstream = trial.take()
    arriving.reset()
    sourceChanges += 1
  }

  private mutating func rejectTrial(_ state: ObserverState) {
    sources.recordFailure(of: trial!.node, at: state.now)
    endTrial(state)
  }

  private mutating func endTrial(_ state: ObserverState) {
    if let trial = trial.take() { unsubscribe(from: trial, state) }
  }

  private mutating func subscribeToBestSource(onlyIfAvailable: Bool = false, _ state: ObserverState) {
    if let old = upstream.take() { unsubscribe(from: old, state) }
    endTrial(state)
    arriving.reset()
    deadline = state.now + state.settings.requestInterval
    guard let node = bestSource(besides: nil, state), !onlyIfAvailable || sources.isAvailable(node, at: state.now)
    else { return }
    upstream = newUpstream(at: node, .replacement, state)
    sourceChanges += 1
    request(state)
  }

  private func bestSource(besides current: NodeID?, _ state: ObserverState) -> NodeID? {
    sources.best(besides: current, waitsForBusy: !state.isReady, at: state.now)
  }

  private mutating func newUpstream(at node: NodeID, _ purpose: Upstream.Purpose, _ state: ObserverState) -> Upstream {
    Upstream(
      feed: FeedReceiver(from: node, stream: nextStream()), heard: state.now, timeout: firstTimeout, purpose: purpose)
  }

  // MARK: Requests

  /// Requests the next entries, or the rest of the snapshot, from the source.
  private mutating func request(_ state: ObserverState) {
    // Acknowledgements do not reset the timer, which also supervises the sources.
    if deadline <= state.now { deadline = state.now + state.settings.requestInterval }
    guard let upstream else { return }
    askedFrom = state.last.index
    unaskedBytes = 0
    request(arriving.rest, from: upstream, state)
  }

  private mutating func requestFromTrial(_ state: ObserverState) {
    if let trial { request(nil, from: trial, state) }
  }

  /// Requests the rest of a snapshot, or else the next entries.
  private mutating func request(_ rest: FeedRequest.Want?, from source: Upstream, _ state: ObserverState) {
    let want = rest ?? .entries(after: state.last, window: max(1, state.settings.window))
    messages.append(source.feed.request(want, conditions(for: source, state), from: state.id))
  }

  private func conditions(for source: Upstream, _ state: ObserverState) -> FeedConditions {
    // Conditions matter only until the source has accepted.
    guard source.accepted == nil else { return FeedConditions(mostFeeds: .max, depth: depth, acceptsLeader: true) }
    return switch source.purpose {
    case .replacement, .betterRank:
      // An observer that feeds no others cannot form a cycle.
      sources.conditions(for: source.node, depth: state.isReady ? depth : .max, at: state.now)
    case .sibling:
      // A sibling is no descendant. If it is full, it passes a subscriber on in turn.
      FeedConditions(mostFeeds: UInt16(FeedSource.widestFanOut), depth: min(depth, .max - 1) + 1, acceptsLeader: false)
    case .shortcut:
      // It must be above the current source. At the given depth, a source accepts only if its ID is lower.
      FeedConditions(
        mostFeeds: UInt16(shape.fanOut - 1), depth: max(depth, 2) - (source.node < state.id ? 2 : 1),
        acceptsLeader: false)
    }
  }

  /// Asks another member for its term and leader. The members take turns, since some may be down or cut off with the source.
  private mutating func pollMember(_ state: ObserverState) {
    let others = sources.members.filter { $0 != source }
    guard !others.isEmpty else { return }
    messages.append(Envelope(from: state.id, to: others[polls % others.count], message: .leaderQuery(LeaderQuery())))
    polls += 1
  }

  private mutating func unsubscribe(from old: Upstream, _ state: ObserverState) {
    messages.append(old.feed.cancellation(from: state.id))
  }

  /// Starts a new stream from the current position, which makes messages in flight stale.
  private mutating func restartStream() {
    let stream = nextStream()
    upstream?.feed.restart(as: stream)
    arriving.reset()
    streamsRestarted += 1
  }

  private mutating func nextStream() -> FeedStream {
    stream = FeedStream(stream.rawValue + 1)
    return stream
  }
}
