/// Connects the leader's ``LeaseGrantor`` to its lease, its log and its commit index.
extension RaftNode {
  /// Declares the footprint of the entry that was just proposed. Call it at most once for each.
  @inline(never)
  package mutating func declareFootprint(_ footprint: (inout Footprint) -> Void) {
    leadership.grantor?.declare(footprint)
  }

  /// Until when this leader waits for the acks of a process; nil if it does not.
  package mutating func readLeaseEnd(of node: NodeID, _ incarnation: Incarnation) -> Instant? {
    leadership.grantor?.leases.first { $0.holder == LeaseGrantor.Holder(node: node, incarnation: incarnation) }?.end
  }

  /// The nodes whose read leases this leader waits for.
  package var leaseHolders: [NodeID] { leadership.grantor?.leases.map(\.holder.node).sorted() ?? [] }

  var hasLeaseHolders: Bool { @inline(__always) get { leadership.readLeaseDeadline != .distantFuture } }

  mutating func onLeaseRequest(_ request: LeaseRequest, from: NodeID) {
    serveHolder(from) { $0.receive(request, from: from, limit: $1, at: $2) }
  }

  mutating func onInvalidationAck(_ ack: InvalidationAck, from: NodeID) {
    if ack.term == term { serveHolder(from) { $0.receive(ack, from: from, limit: $1, at: $2) } }
  }

  mutating func onLeaseRelease(_ release: LeaseRelease, from: NodeID) {
    serveHolder(from) { grantor, _, _ in grantor.receive(release, from: from) }
  }

  @inline(never)
  private mutating func serveHolder(
    _ from: NodeID, _ receive: (inout LeaseGrantor, _ limit: Instant?, _ now: Instant) -> Void
  ) {
    guard role == .leader, let leases = settings.readLeases else { return }
    if leadership.grantor == nil {
      leadership.grantor = LeaseGrantor(leases, term: term, interval: settings.heartbeatInterval, mutant: mutant)
    }
    let staysLeader = state.transfer == nil && votes
    if staysLeader { fenceAbortedTransfer() }
    let isRemoved = from.slot < progress.count && progress[from.slot].isRemoved
    let mayGrant =
      staysLeader && !isRemoved && leadership.lease.timeoutNowIndex == nil && commitIndex >= state.termStart
    let limit = min(
      now + settings.leasePromise, plays(.grantWithoutQuorum) ? .distantFuture : leadership.lease.expiry(state))
    updateLeases { [last = log.lastIndex] grantor, now in
      grantor.announce(through: last, at: now)
      receive(&grantor, mayGrant ? limit : nil, now)
    }
    resumeAfterHolders()
  }

  @inline(never)
  mutating func announceEntries() { updateLeases { [last = log.lastIndex] in $0.announce(through: last, at: $1) } }

  /// Ends the leases that have expired, and with each heartbeat asks for outstanding acks.
  @inline(never)
  mutating func superviseLeases() {
    updateLeases { [heartbeat = leadership.heartbeatDeadline] grantor, now in
      grantor.expire(at: now)
      if now >= heartbeat { grantor.requestAcks() }
    }
    resumeAfterHolders()
  }

  mutating func recallLeases() { updateLeases { grantor, _ in grantor.recall() } }

  /// Ends the leases of the members that a change removes, since their machines may be switched off once it commits.
  mutating func recallLeases(removedBy change: ConfigurationChange) {
    for step in change.steps where step.node.slot < progress.count {
      progress[step.node.slot].isRemoved = step == .remove(step.node)
      if progress[step.node.slot].isRemoved { updateLeases { grantor, _ in grantor.recall(from: step.node) } }
    }
  }

  /// The last entry that the leases allow to commit.
  @inline(never)
  mutating func commitLimitOfLeases() -> LogIndex {
    guard let acked = leadership.grantor?.commitLimit, let end = leadership.grantor?.latestEnd,
      !plays(.commitIgnoresHolders)
    else { return LogIndex(.max) }
    // Promises prevent an election only in their own configuration and the next one.
    guard let change = pendingConfigurations.last, change > commitIndex, leadership.lease.expiry(state) < end else {
      return acked
    }
    return min(acked, change.previous)
  }

  /// A target campaigns only with the log that its TimeoutNow names, so it cannot win once a later entry is committed.
  private mutating func fenceAbortedTransfer() {
    guard let index = leadership.lease.timeoutNowIndex else { return }
    if commitIndex > index || plays(.grantsAfterAbortedTransfer) {
      leadership.lease.timeoutNowIndex = nil
    } else if log.lastIndex == index {
      appendAsLeader(.empty)
    }
  }

  private mutating func resumeAfterHolders() {
    commitByCounting()
    if let target = state.transfer?.target { continueTransfer(to: target) }
  }

  private mutating func updateLeases(_ update: (inout LeaseGrantor, _ now: Instant) -> Void) {
    guard var grantor = leadership.grantor.take() else { return }
    update(&grantor, now)
    for (holder, message) in grantor.messages {
      effects.messages.append(Envelope(from: id, to: holder, message: message))
    }
    grantor.messages.removeAll(keepingCapacity: true)
    leadership.readLeaseDeadline = grantor.earliestEnd
    leadership.grantor = grantor
  }
}
