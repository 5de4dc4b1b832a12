/// Choosing and changing the source of the feed.
///
/// A source that has responded is kept until another accepts, so one that is only slow or briefly partitioned can
/// resume where it left off.
extension ObserverNode {
  /// Replaces the feed sources, nearest first. Sources that remain keep their state.
  public mutating func setSources(_ nodes: [NodeID]) {
    setCandidates(nodes.enumerated().map { FeedCandidate(node: $1, distance: Int64($0), kind: .member) })
  }

  /// Replaces the feed sources, which the observer ranks by distance and load.
  package mutating func setCandidates(_ candidates: [FeedCandidate]) {
    var candidates = candidates.filter { $0.node != id }
    // Hosts list an observer only while it is connected, but a transfer from it outlasts a reconnect.
    if !arriving.isEmpty, let current = source.flatMap({ sources.candidate($0) }), current.kind == .observer,
      !candidates.contains(where: { $0.node == current.node })
    {
      candidates.append(current)
    }
    self.candidates = candidates
    shape = FeedTreeShape(observers: 1 + candidates.count { $0.kind == .observer })
    sources.replace(with: PeerSample.of(candidates, for: id, inUse: [source, trial?.node]))
    if let node = trial?.node, !sources.contains(node) { endTrial() }
    if let node = upstream?.node, !sources.contains(node) {
      upstream = nil
      requestDeadline = now
    }
  }

  /// Reports that reads timed out, which suggests a stale leader or feed source.
  public mutating func noteLagging(at now: Instant) {
    observe(now)
    leader = nil
    abandonSource()
  }

  /// Reports that requests for a read index went unanswered since a time. If entries have arrived since, the leader is only slow.
  /// Otherwise an election is the likely cause: clients must not be sent to that leader, but no other source would be better.
  package mutating func recordSilentLeader(since asked: Instant) {
    if mergingSource == nil { silentLeader = leader }
    if lastProgress < asked, isRoot { leader = nil }
  }

  /// Reports that reads have waited in vain for entries since a time. A near source that delivers is usually catching up itself,
  /// and one at another site would have to send a second copy over the WAN. Any other source of a backlog would start slowly
  /// again. So the observer leaves these only if they stay late.
  package mutating func recordLateEntries(since asked: Instant, at now: Instant) {
    let nearest = sources.members.compactMap { sources.candidate($0)?.distance }.min() ?? .max
    guard lastProgress >= asked, let current = source.flatMap({ sources.candidate($0) }),
      current.distance <= nearest || !isCaughtUp
    else { return noteLagging(at: now) }
    sources.outliers.recordPause(now - asked, of: current.node, at: now)
  }

  /// The sources that it avoids because they were slow.
  package var ejections: [Ejection] { sources.outliers.ejected(at: now).map { Ejection(node: $0, duty: .source) } }

  /// When it will next try one of some sources that is better than its own, but is being avoided; nil if there is none.
  package func nextTrial(after now: Instant, among isEligible: (NodeID) -> Bool) -> Instant? {
    source.flatMap { sources.nextImprovement(on: $0, after: now, among: isEligible) }
  }

  /// Ages what it knows of its sources by a span that a simulation skips.
  package mutating func skip(_ span: TimeSpan) { sources.skip(span) }

  /// Reports that the connection to a node is closed: if it is the source, the next one is asked immediately.
  package mutating func connectionLost(to node: NodeID, at now: Instant) {
    observe(now)
    guard node == source, !isContradicted else { return }
    // A transfer continues if the connection comes back before another source accepts.
    if arriving.isEmpty { return abandonSource() }
    upstream!.heard = self.now - upstream!.timeout
    requestDeadline = self.now
  }

  /// Keeps the feed active, and looks for another source if this one is silent or a better one exists.
  mutating func superviseSources() {
    if let silent = trial, silent.isSilent(at: now) {
      recordSilence(of: silent)
      endTrial()
    }
    guard let current = upstream else { return subscribeToBestSource() }
    if current.accepted == nil {
      if current.isSilent(at: now) {
        recordSilence(of: current)
        return subscribeToBestSource()
      }
      // The host has found a nearer source in the meantime. Returning to one that rejected it would restart this one's timeout.
      if let better = sources.improvement(on: current.node, at: now), sources.isIdle(better),
        better == bestSource(besides: nil)
      {
        return subscribeToBestSource()
      }
    } else if trial == nil {
      startTrial(besides: current)
    }
    if upstream?.feed.hasGap == true { restartStream() }
    request()
    requestFromTrial()
  }

  /// Gives up the source, and subscribes to the next.
  mutating func abandonSource() {
    if let source { sources.recordFailure(of: source, at: now) }
    subscribeToBestSource()
  }

  mutating func handleRefusal(_ refusal: FeedRefusal, from: NodeID) {
    let isTrial = trial?.feed.owns(refusal.stream, from: from) == true
    // Most shortcuts are rejected, which says nothing against the source. The timer tries the next.
    if isTrial, trial?.purpose == .shortcut { return trial = nil }
    // A saturated source's rejection queues behind its data, which may complete a snapshot and so start a new stream.
    let isShed = refusal.load?.isSaturated == true && upstream?.accepted != nil
    guard isTrial || (from == source && (upstream?.feed.stream == refusal.stream || isShed)) else { return }
    if let load = refusal.load {
      sources.record(load, of: from, isReady: isReady, at: now)
    } else {
      sources.recordFailure(of: from, at: now)
    }
    guard isTrial else {
      // An acknowledgement in flight would subscribe it again.
      if let old = upstream.take(), old.accepted != nil { unsubscribe(from: old) }
      // Without a pause, the observer would retry in a tight loop when all sources reject it.
      return subscribeToBestSource(onlyIfAvailable: true)
    }
    trial = nil
    guard let upstream else { return }
    startTrial(besides: upstream)
    requestFromTrial()
  }

  /// Records that the source on trial has accepted, and switches to it unless the old one may still finish a snapshot.
  mutating func adoptTrial() {
    guard var next = trial else { return }
    (next.heard, next.accepted) = (now, next.accepted ?? now)
    trial = next
    // When a partition heals, both sources reply at about the same time.
    if !arriving.isEmpty, let upstream, now < next.accepted! + settings.sourceTimeout || !upstream.isSilent(at: now) {
      return
    }
    if let old = upstream {
      if !next.isImprovement { sources.recordFailure(of: old.node, at: now) }
      unsubscribe(from: old)
    }
    (upstream, trial) = (next, nil)
    arriving.reset()
    counters.sourceChanges += 1
  }

  /// Judges the source by the gap before its message, since it replies to every request.
  mutating func judgeSource(by message: FeedEntries) {
    // The pause was this observer's own if its timer is late, and a large entry takes its time from any source.
    guard let upstream, upstream.accepted != nil, isCaughtUp, now <= requestDeadline,
      message.entries.first?.cost ?? 0 <= MessageSize.least
    else { return }
    sources.outliers.record(gap: now - upstream.heard, of: upstream.node, usual: settings.requestInterval, at: now)
  }

  /// Records that the source is alive and useful.
  mutating func recordResponse() {
    guard var current = upstream else { return }
    if current.isSilent(at: now), current.accepted != nil {
      // It was slow, not dead.
      current.timeout = min(current.timeout * 2, settings.sourceTimeout * Upstream.longestTimeout)
    }
    if current.accepted == nil {
      (current.accepted, current.timeout, firstTimeout) = (now, settings.sourceTimeout, settings.sourceTimeout)
      sources.recordResponse(of: current.node)
    }
    (current.heard, lastFed) = (now, now)
    upstream = current
    if trial?.isImprovement == false { endTrial() }
  }

  mutating func endTrial() {
    if let trial = trial.take() { unsubscribe(from: trial) }
  }

  private mutating func startTrial(besides current: Upstream) {
    if current.isSilent(at: now) {
      // A snapshot transfer in progress gets a longer timeout, because another source would start over.
      guard arriving.isEmpty || now >= current.heard + settings.sourceTimeout * 4 else { return }
      trial = bestSource(besides: current.node).map { newUpstream(at: $0) }
    } else if isReady, arriving.isEmpty, let better = sources.improvement(on: current.node, at: now) {
      trial = newUpstream(at: better, .betterRank)
    } else if isCaughtUp {
      if suspectsElection, isRoot { pollMember() }
      balanceTree(besides: current)
    }
  }

  private mutating func balanceTree(besides current: Upstream) {
    if let sibling = upstream?.progress?.sibling.take() {
      startTrial(of: sibling, .sibling, besides: current)
    } else if depth > shape.depth, now >= depthSettles {
      // New observers and orphaned subtrees attach to leaves, so a tree would only ever get deeper.
      var random = RandomSource(seed: UInt64(truncatingIfNeeded: now.nanoseconds), stream: UInt64(id.rawValue))
      startTrial(of: candidates[Int(random.next() % UInt64(candidates.count))].node, .shortcut, besides: current)
    }
  }

  /// Whether no other observer is above it, which would find out for it that their source is cut off.
  private var isRoot: Bool { source.flatMap { sources.candidate($0) }?.kind != .observer }

  /// Tries another observer, also from outside the sample, unless it is further away or may be too weak.
  private mutating func startTrial(of node: NodeID, _ purpose: Upstream.Purpose, besides current: Upstream) {
    guard settings.feed == .nearest, node != current.node, let source = sources.candidate(current.node),
      let peer = candidates.first(where: { $0.node == node }), peer.kind == .observer, peer.distance <= source.distance
    else { return }
    sources.replace(with: PeerSample.of(candidates, for: id, inUse: [current.node, node]))
    if sources.isSound(node, at: now) { trial = newUpstream(at: node, purpose) }
  }

  private mutating func subscribeToBestSource(onlyIfAvailable: Bool = false) {
    if let old = upstream.take() { unsubscribe(from: old) }
    endTrial()
    arriving.reset()
    requestDeadline = now + settings.requestInterval
    guard let node = bestSource(besides: nil), !onlyIfAvailable || sources.isAvailable(node, at: now) else { return }
    upstream = newUpstream(at: node)
    counters.sourceChanges += 1
    request()
  }

  private func bestSource(besides current: NodeID?) -> NodeID? {
    sources.best(besides: current, waitsForBusy: !isReady, at: now)
  }

  /// Backs off: if the round trip exceeds the timeout, no source would ever respond in time.
  private mutating func recordSilence(of silent: Upstream) {
    sources.recordFailure(of: silent.node, at: now)
    firstTimeout = min(firstTimeout * 2, settings.sourceTimeout * Upstream.longestTimeout)
  }

  private mutating func newUpstream(at node: NodeID, _ purpose: Upstream.Purpose = .replacement) -> Upstream {
    Upstream(feed: FeedReceiver(from: node, stream: nextStream()), heard: now, timeout: firstTimeout, purpose: purpose)
  }

  private mutating func unsubscribe(from old: Upstream) { effects.messages.append(old.feed.cancellation(from: id)) }
}
