/// A leader's state for a member that is brought up to date in the background.
struct MemberCatchUp: MemberState {
  /// False once it has ended. The rest is kept until the end of the turn, in case it begins again.
  var isActive = false
  var sender = PacedSender()
  /// The choice between log and snapshot is made once, or a busy log could cause snapshot after snapshot.
  var isPlanned = false
  /// Whether that choice was a snapshot, although the log has the missing entries.
  var prefersSnapshot = false
  var delegation = SnapshotDelegation(at: .zero)
  var backlog = BacklogDelegation()
}

/// Decides how members that are new, were down or need a snapshot catch up: from the log or a snapshot, from the leader or a
/// delegate, and at what pace (`docs/internals/library/catch-up.md`).
///
/// A member that merely lags under load is not catching up: replication to it stays foreground traffic.
struct CatchUpScheduler: Sendable {
  /// What the leader is to do for a member.
  enum Step: Sendable, Equatable {
    /// Send these entries, and ask for ``nextEntries(for:_:_:)``.
    case send([Entry], after: LogPosition, bytes: Int)
    /// Replicate in the foreground again.
    case resume
    /// Restart replication after this entry, and ask for the ``nextStep(for:_:_:)``.
    case restart(after: LogIndex)
    /// Free its window, since it cannot acknowledge the appends that it holds, and bounds those itself.
    case openWindow
    /// Send it a heartbeat in a new round, which names its delegate.
    case announceDelegate
    /// Tell a witness where to continue the log.
    case sendPosition
    /// Start its snapshot if ``admitSnapshot(for:besides:_:)`` does.
    case startSnapshot
    /// Ask the host for a chunk.
    case read(SnapshotChunkRequest)
  }

  /// The members that are catching up, or did in this turn, oldest first.
  private(set) var slots: ContiguousArray<Int> = []
  private var members = SlotMap<MemberCatchUp>()
  private var delegates = Delegates()
  /// The first entry that the leader retains for a member that does not respond.
  private var firstNeededByAbsent: LogIndex?

  // MARK: Queries

  /// Whether a heartbeat needs none of ``firstNeeded(_:)`` and ``backlogSource(of:)``.
  var isIdle: Bool { slots.isEmpty && firstNeededByAbsent == nil }
  var outliers: OutlierDetector { delegates.outliers }

  /// When a paced message is due.
  var deadline: Instant {
    slots.reduce(.distantFuture) { members[$1].isActive ? min($0, members[$1].sender.pacer.deadline) : $0 }
  }

  @inline(__always)
  func isCatchingUp(_ slot: Int) -> Bool { slot < members.values.count && members.values[slot].isActive }

  /// The member that another one is to fetch its backlog from.
  func backlogSource(of slot: Int) -> NodeID? {
    slot < members.values.count ? members.values[slot].backlog.source : nil
  }

  func isServedByLeader(_ slot: Int) -> Bool { !members[slot].sender.awaitsSnapshot && backlogSource(of: slot) == nil }

  func wantsSnapshot(after latest: LogIndex) -> Bool {
    slots.contains { members[$0].sender.wantsSnapshot(after: latest) }
  }

  func isSending(snapshotAt last: LogIndex, to slot: Int) -> Bool { members[slot].sender.transfer?.last == last }

  /// The snapshot that a member is receiving, from this leader or its delegate, and how many bytes have arrived.
  func snapshotInTransit(to slot: Int) -> (last: LogIndex, received: Int)? {
    guard let transfer = members[slot].sender.transfer else { return nil }
    return members[slot].delegation.fetched ?? (transfer.last, transfer.received)
  }

  /// How many snapshots the leader itself is sending.
  func transferCount(_ state: ReplicationState) -> Int {
    slots.count { members[$0].sender.transfer != nil && members[$0].delegation.source == nil && !isStuck($0, state) }
  }

  func firstNeeded(by slot: Int, _ state: ReplicationState) -> LogIndex {
    (snapshotInTransit(to: slot)?.last ?? state.progress[slot].match).next
  }

  /// See ``Heartbeat/firstNeeded``.
  func firstNeeded(_ state: ReplicationState) -> LogIndex {
    slots.reduce(firstNeededByAbsent) { first, slot in
      let needed = firstNeeded(by: slot, state)
      guard members[slot].isActive, !state.isSilent(slot), needed >= state.log.firstIndex else { return first }
      return min(first ?? needed, needed)
    } ?? .zero
  }

  /// Whether commits or a leadership transfer wait for this voter, so that no other traffic should take priority over it.
  func isNeededForQuorum(_ slot: Int, _ state: ReplicationState) -> Bool {
    guard state.quorum.contains(slot) else { return false }
    return state.transfer?.target.slot == slot
      || !state.quorum.isMet(.commit) {
        $0 == state.id.slot || ($0 != slot && !isCatchingUp($0) && state.isAnswering($0) && !state.hasSlowStorage($0))
      }
  }

  /// Whether a member belongs in the background because its site already has much of what it is missing.
  func isFarBehindSite(_ slot: Int, _ state: ReplicationState) -> Bool {
    delegates.farAhead(of: slot, members, state) != nil && !isNeededForQuorum(slot, state)
  }

  /// Whether a member's transfer cannot proceed, so that it must not keep other transfers waiting.
  private func isStuck(_ slot: Int, _ state: ReplicationState) -> Bool {
    members[slot].sender.transfer?.isStalled == true || state.isSilent(slot)
  }

  // MARK: Events

  mutating func begin(_ slot: Int) {
    members[slot].isActive = true
    if !slots.contains(slot) { slots.append(slot) }
  }

  mutating func forget(_ slot: Int) { members.reset(slot) }

  /// Drops the catch-ups that have ended. Call it before the steps of a turn.
  mutating func removeEnded(_ state: ReplicationState) {
    for slot in slots where !members[slot].isActive || !state.progress[slot].isMember { members.reset(slot) }
    slots.removeAll { [members] in !members[$0].isActive }
  }

  mutating func record(_ response: HeartbeatResponse, of slot: Int) {
    if backlogSource(of: slot) != nil { members[slot].backlog.record(response) }
  }

  /// Karn's rule: an ack of a copy from before a restart does not time the copy that the pacer sent. It would pass for a short
  /// path, and every true round trip for a queue.
  mutating func recordAmbiguousAck(of slot: Int) {
    if isCatchingUp(slot) { members[slot].sender.pacer.forgetFlights() }
  }

  /// In a group with relays, members that are down will fetch what they miss from followers. Call it after each heartbeat.
  mutating func updateRetentionForAbsentMembers(_ state: ReplicationState) {
    firstNeededByAbsent = nil
    for slot in state.peers
    where !state.isPrompt(slot) && state.progress[slot].match >= max(state.log.base.index, LogIndex(1)) {
      firstNeededByAbsent = min(firstNeededByAbsent ?? state.log.lastIndex.next, state.progress[slot].match.next)
    }
  }

  mutating func skip(_ span: TimeSpan) { delegates.outliers.skip(span) }

  // MARK: Steps

  /// The first step of a member's turn.
  mutating func advance(_ slot: Int, _ state: ReplicationState, _ router: Router) -> Step? {
    var egress = state.host.egress
    if egress.isBusy, isNeededForQuorum(slot, state) { egress.isBusy = false }
    let isFirst = isOwedMinimumRate(slot, state, router) && slots.first { isOwedMinimumRate($0, state, router) } == slot
    let isSlow = state.progress[slot].storageDelay >= state.settings.timeouts.slowWrite
    members[slot].sender.pacer.update(
      state.log, end: state.log.lastIndex, egress: egress, isGuaranteed: isFirst, hasSlowStorage: isSlow, at: state.now)
    if replacesDelegate(of: slot, state, router) { return .announceDelegate }
    return superviseBacklog(of: slot, state, router) ?? nextStep(for: slot, state, router)
  }

  private func isOwedMinimumRate(_ slot: Int, _ state: ReplicationState, _ router: Router) -> Bool {
    // A copy in place of a failed delegate's is a fallback, which takes only spare capacity.
    if !members[slot].backlog.failed.isEmpty, router.place(serving: slot, state) != nil { return false }
    return members[slot].isActive && !isStuck(slot, state) && isServedByLeader(slot)
      && members[slot].delegation.source == nil && !RelayFlowControl.waitsForNeighbour(slot, state, router, self)
  }

  mutating func nextStep(for slot: Int, _ state: ReplicationState, _ router: Router) -> Step? {
    guard members[slot].isActive, backlogSource(of: slot) == nil else { return nil }
    if delegatesBacklog(of: slot, state, router) { return .announceDelegate }
    if state.progress[slot].isReceivingSnapshot {
      superviseSnapshotDelegate(of: slot, state)
      return nextChunk(for: slot, state)
    }
    // It begins again when the member responds.
    if state.isSilent(slot) { members[slot].isActive = false }
    guard members[slot].isActive else { return nil }
    if members[slot].sender.awaitsSnapshot { return .startSnapshot }
    guard state.progress[slot].isReplicating else { return nil }
    let arrived = RelayFlowControl.matchOfCohort(of: slot, state, router)
    members[slot].sender.pacer.acknowledge(through: arrived.rawValue, limit: state.limits.inflightBytes, at: state.now)
    // Probing, or a cancelled snapshot, has made the pacer's remaining in-flight messages obsolete.
    if state.progress[slot].inflights.bytes == 0, arrived == state.progress[slot].match {
      members[slot].sender.pacer.forgetFlights()
    }
    return nextEntries(for: slot, state, router)
  }

  mutating func nextEntries(for slot: Int, _ state: ReplicationState, _ router: Router) -> Step? {
    if endIfNearlyDone(slot, state, router) { return .resume }
    let position = state.progress[slot].next.previous
    guard let previous = state.log.position(at: position) else { return requireSnapshot(for: slot, state, router) }
    if !exchange(&members[slot].isPlanned, with: true), state.sendsSnapshots, !state.progress[slot].isWitness {
      let plan = CatchUpPlan.cheapest(
        after: position, through: state.commitIndex, in: state.log, sizes: state.host.snapshotSizes, state.limits)
      members[slot].prefersSnapshot = plan != .log
      if plan != .log { return awaitSnapshot(for: slot, isNew: plan == .newSnapshot, state, router) }
    }
    guard position < state.log.lastIndex, !state.isWindowFull(slot),
      !RelayFlowControl.waitsForNeighbour(slot, state, router, self),
      let slice = members[slot].sender.nextEntries(
        from: position.next, maximumCount: state.limits.messageEntries, state.log, state.limits, at: state.now)
    else { return nil }
    return .send(slice.entries, after: previous, bytes: slice.bytes)
  }

  /// Returns a member to foreground replication if little is left to send, or commits wait for it.
  @discardableResult
  mutating func endIfNearlyDone(_ slot: Int, _ state: ReplicationState, _ router: Router) -> Bool {
    let sent = state.progress[slot].next.previous
    // A member on probation has to show that its whole copy fits.
    let isDone =
      router.isOnProbation(slot)
      ? sent == state.log.lastIndex && !state.host.egress.isBusy
      : state.log.isBacklog(after: sent, within: state.limits.foregroundBytes)
    guard isDone || (sent >= state.log.base.index && isNeededForQuorum(slot, state)) else { return false }
    members[slot].isActive = false
    return true
  }

  // MARK: Backlogs

  /// A member that has a relay fetches a large backlog at its site, since the leader may have no capacity for another copy.
  private mutating func delegatesBacklog(of slot: Int, _ state: ReplicationState, _ router: Router) -> Bool {
    guard members[slot].backlog.mayStart(at: state.now), mayFetchBacklog(slot, state, router),
      let source = delegates.forBacklog(of: slot, members, state, router),
      !state.log.isBacklog(after: state.progress[slot].next.previous, within: state.limits.undelegatedBytes)
    else { return false }
    members[slot].backlog.start(from: source, match: state.progress[slot].match, in: state.round.next, at: state.now)
    members[slot].sender.pacer.forgetFlights()
    return true
  }

  private func mayFetchBacklog(_ slot: Int, _ state: ReplicationState, _ router: Router) -> Bool {
    router.place(serving: slot, state) != nil && members[slot].isPlanned && !members[slot].sender.awaitsSnapshot
      && state.progress[slot].match >= state.log.base.index && state.isAnswering(slot)
      && !isNeededForQuorum(slot, state)
  }

  /// Reviews a member's delegate once in each period, so that it changes less often than a feed takes to work.
  private mutating func replacesDelegate(of slot: Int, _ state: ReplicationState, _ router: Router) -> Bool {
    guard members[slot].backlog.hasOnlyFeed, let source = backlogSource(of: slot) else { return false }
    let last = state.log.lastIndex
    let isDue = members[slot].backlog.record(
      lag: last - state.progress[slot].match, ofSource: last - state.progress[source.slot].match,
      every: state.settings.timeouts.backlogGain, at: state.now)
    guard isDue, let other = delegates.replacement(of: source.slot, for: slot, members, state, router) else {
      return false
    }
    members[slot].backlog.stop()
    members[slot].backlog.start(from: other, match: state.progress[slot].match, in: state.round.next, at: state.now)
    return true
  }

  /// Whether a source owes a member nothing: it guarantees a rate only to its first, and may still be fetching the next entries.
  private func waits(_ slot: Int, for source: NodeID, _ state: ReplicationState) -> Bool {
    guard slots.first(where: { backlogSource(of: $0) == source }) == slot else { return true }
    return members[slot].backlog.isLive && backlogSource(of: source.slot) != nil
      && state.progress[source.slot].match <= state.progress[slot].match
  }

  /// Once the feed is live, the member joins the batches that its site gets anyway, and holds them until its feed reaches them.
  /// So no entry crosses to the site twice.
  private mutating func superviseBacklog(of slot: Int, _ state: ReplicationState, _ router: Router) -> Step? {
    guard let source = backlogSource(of: slot) else { return nil }
    var backlog = members[slot].backlog
    defer { members[slot].backlog = backlog }
    let (match, next) = (state.progress[slot].match, state.progress[slot].next)
    // A change of route, or a loss, has taken the member out of the site's batches again.
    if let end = backlog.end, next <= end { backlog.end = nil }
    if let end = backlog.end, match >= end {
      members[slot].isActive = isCatchingUp(source.slot) || !members[slot].sender.sendsEntries
      backlog.stop()
      return nil
    }
    backlog.record(match: match, isWaiting: waits(slot, for: source, state), at: state.now)
    let timeout = state.settings.timeouts.backlogDelivery + state.progress[slot].storageDelay * 2
    let mayContinue = mayFetchBacklog(slot, state, router) && delegates.canServe(source.slot, state)
    guard mayContinue, !backlog.hasFailed(after: timeout, at: state.now) else {
      // The member drops the appends that it holds.
      let holdsAppends = backlog.end != nil && router.place(serving: slot, state) != nil
      if mayContinue { backlog.fail(at: state.now) } else { backlog.stop() }
      return holdsAppends ? .restart(after: match) : nil
    }
    if backlog.end != nil { return .openWindow }
    // A chain joins the batches from its head, since the source's log may be far from its end.
    guard backlog.isLive, !members[source.slot].backlog.hasOnlyFeed else { return nil }
    backlog.end = max(state.progress[source.slot].next, next).previous
    return .restart(after: backlog.end!)
  }

  // MARK: Snapshots (Raft thesis, 5.3)

  /// Arranges a snapshot for a member whose next entry is compacted, or that has no configuration.
  mutating func requireSnapshot(for slot: Int, _ state: ReplicationState, _ router: Router) -> Step? {
    // A snapshot would be wasted on a member that is down.
    guard !state.isSilent(slot), !members[slot].sender.awaitsSnapshot else { return nil }
    if state.progress[slot].isWitness || !state.sendsSnapshots {
      members[slot].isActive = false
      return state.progress[slot].isWitness ? .sendPosition : nil
    }
    // A new snapshot spares the member the configuration changes since the latest one. Each is a few bytes, but takes at
    // least as long to apply as a KiB takes to receive.
    var sizes = state.host.snapshotSizes
    sizes?.new? -= state.earlierConfigurations.count * 1_024
    // At position zero the latest snapshot is only a configuration, and the whole log follows it.
    let plan = CatchUpPlan.cheapest(
      after: .zero, through: state.commitIndex, needsSnapshot: state.log.snapshot.last != .zero, in: state.log,
      sizes: sizes,
      state.limits)
    return awaitSnapshot(for: slot, isNew: plan == .newSnapshot, state, router)
  }

  private mutating func awaitSnapshot(for slot: Int, isNew: Bool, _ state: ReplicationState, _ router: Router) -> Step {
    let latest = state.log.snapshot.last.index
    begin(slot)
    members[slot].sender.awaitSnapshot(after: isNew ? latest : nil)
    members[slot].delegation = SnapshotDelegation(at: state.now)
    // The offer must be of a snapshot that the member lacks.
    if state.progress[slot].match == .zero || state.progress[slot].next <= latest, !isNeededForQuorum(slot, state) {
      let source = delegates.forSnapshot(of: slot, members, state, router)
      members[slot].delegation = SnapshotDelegation(to: source, at: state.now)
    }
    return .startSnapshot
  }

  /// Starts the transfer that a member waits for, once its snapshot exists and it is the member's turn.
  mutating func admitSnapshot(for slot: Int, besides feeds: Int, _ state: ReplicationState) -> Bool {
    let latest = state.log.snapshot.last.index
    if members[slot].delegation.source == nil, !isNeededForQuorum(slot, state) {
      if members[slot].sender.wantsSnapshot(after: latest), state.host.snapshotSizes?.new != nil { return false }
      guard transferCount(state) + feeds < state.limits.concurrentTransfers else { return false }
    }
    members[slot].sender.resumeEntries()
    // A member whose log reaches beyond the snapshot continues from its log.
    guard state.progress[slot].match == .zero || state.progress[slot].match < latest else { return false }
    members[slot].sender.pacer.forgetFlights()
    members[slot].sender.start(state.log.snapshot, at: state.now)
    return true
  }

  mutating func nextChunk(for slot: Int, _ state: ReplicationState) -> Step? {
    // While the member fetches from a delegate, only retransmissions repeat the offer.
    guard members[slot].delegation.source == nil || members[slot].sender.transfer?.next == 0 else { return nil }
    return members[slot].sender.nextChunk(for: NodeID(slot: slot), state.limits, at: state.now).map { .read($0) }
  }

  /// The message for a chunk that the host has read; nil if it is no longer needed.
  mutating func message(
    for request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, _ state: ReplicationState
  ) -> InstallSnapshot? {
    let slot = request.to.slot
    guard slots.contains(slot),
      let snapshot = members[slot].sender.supply(bytes.count, for: request, isLast: isLast, at: state.now)
    else { return nil }
    var chunk = InstallSnapshot(
      term: state.term, round: state.round, snapshot: snapshot, offset: request.offset, bytes: bytes, isLast: isLast)
    if let delegate = members[slot].delegation.source {
      (chunk.delegate, chunk.retainedEntries) = (delegate, UInt16(clamping: snapshot.last.index - state.log.base.index))
    }
    chunk.recallsDelegate = members[slot].delegation.isRecalled
    return chunk
  }

  /// Records a member's report on its snapshot. Returns the last entry of the one on offer if the member has installed one.
  mutating func record(_ report: SnapshotReceived, of slot: Int, _ state: ReplicationState) -> LogIndex? {
    guard let offered = members[slot].sender.transfer?.last else { return nil }
    switch report.progress {
    case .wanted(let offset) where report.isDelegated:
      members[slot].delegation.record(fetchOf: report.last, received: offset, at: state.now)
    case .wanted(let offset):
      let isNews = members[slot].sender.acknowledge(
        offset, of: report.last, in: report.round, state.limits, at: state.now)
      if isNews { members[slot].delegation = SnapshotDelegation(at: state.now) }
    // An older snapshot counts, too: a member that was slow to install it continues from there.
    case .installed
    where report.last == offered || (report.last > state.progress[slot].match && report.last <= state.commitIndex):
      members[slot].sender.pacer.forgetFlights()
      if report.last > .zero { members[slot].isPlanned = true }
      endSnapshot(of: slot, at: state.now)
      return offered
    case .installed: break
    }
    return nil
  }

  mutating func recordBusyDelegate(of slot: Int, at now: Instant) {
    if members[slot].sender.transfer != nil { members[slot].delegation.recordBusyDelegate(at: now) }
  }

  /// Ends a member's snapshot if its ack shows that it can continue from the log, and returns whether it did.
  mutating func cancelsSnapshot(of slot: Int, _ state: ReplicationState) -> Bool {
    let match = state.progress[slot].match
    guard let last = members[slot].sender.transfer?.last, match >= state.log.base.index,
      !members[slot].prefersSnapshot || match >= last
    else { return false }
    endSnapshot(of: slot, at: state.now)
    return true
  }

  /// Ends a transfer whose snapshot the host no longer has, and returns its last entry. A newer snapshot does not interrupt a
  /// transfer that makes progress.
  mutating func abandonSnapshotIfGone(of slot: Int, _ state: ReplicationState) -> LogIndex? {
    guard let transfer = members[slot].sender.transfer, transfer.waitsForHost,
      transfer.last != state.log.snapshot.last.index,
      members[slot].sender.hasTimedOut(state.limits, at: state.now)
    else { return nil }
    members[slot].sender.resumeEntries()
    return transfer.last
  }

  mutating func retransmitIfOverdue(to slot: Int, _ state: ReplicationState) -> Step? {
    guard members[slot].sender.hasTimedOut(state.limits, at: state.now) else { return nil }
    // The log is retained for the delegate's snapshot. If that fails, the one on offer must still reach the log.
    if members[slot].delegation.source != nil, members[slot].sender.transfer!.last < state.log.base.index {
      members[slot].sender.start(state.log.snapshot, at: state.now)
    }
    members[slot].sender.retransmit(at: state.now)
    return nextChunk(for: slot, state)
  }

  private mutating func endSnapshot(of slot: Int, at now: Instant) {
    members[slot].sender.resumeEntries()
    members[slot].delegation = SnapshotDelegation(at: now)
  }

  /// Takes a delegation back if no bytes arrive, or if commits wait for the member.
  private mutating func superviseSnapshotDelegate(of slot: Int, _ state: ReplicationState) {
    let (delegation, sizes) = (members[slot].delegation, state.host.snapshotSizes)
    guard delegation.isActive else { return }
    // A member that is cut off continues where it was.
    guard state.isAnswering(slot) else { return members[slot].delegation.restartTimer(at: state.now) }
    if delegation.hasStalled(for: SnapshotWait.timeout(for: sizes, state.settings), at: state.now) {
      if let source = delegation.source { delegates.outliers.eject(source, at: state.now) }
    } else {
      // The delegate gives at least a tenth of its bandwidth, so finishing a last third there takes at most about three
      // times as long as starting over, and the reverse holds before that.
      let size = sizes?.new ?? sizes?.latest ?? 0
      guard (delegation.fetched?.received ?? 0) < size / 3 * 2, isNeededForQuorum(slot, state) else { return }
    }
    members[slot].delegation = SnapshotDelegation(isRecalled: true, at: state.now)
    members[slot].sender = PacedSender()
    members[slot].sender.start(state.log.snapshot, at: state.now)
  }

  func violation(_ state: ReplicationState) -> String? {
    for slot in slots where state.progress[slot].isMember && members[slot].isActive {
      if state.progress[slot].isReceivingSnapshot != (members[slot].sender.transfer != nil) {
        return "n\(slot) has a snapshot transfer, or waits for one, but not both"
      }
      let sources = members.chain(from: slot).dropFirst().prefix(slots.count)
      if sources.contains(slot) || members[slot].delegation.source?.slot == slot {
        return "n\(slot) is its own delegate"
      }
    }
    return nil
  }
}
