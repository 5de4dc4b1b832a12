/// Changes of the configuration, effective when applied (Raft thesis, 4; etcd's raft).
extension RaftNode {
  /// Appends a configuration change to the leader's log and returns its position.
  public mutating func propose(_ change: ConfigurationChange) throws(ConfigurationRefusal) -> LogPosition {
    if let refusal = refusal(ofBytes: Entry.overhead + 8 * change.fieldCount, isCommand: false) {
      throw .proposal(refusal)
    }
    // One change at a time: the previous one, and all that this leader inherited, must have been applied.
    guard leadership.pendingConfiguration <= appliedIndex || plays(.twoChangesAtOnce) else {
      throw .changePending(at: leadership.pendingConfiguration)
    }
    _ = try mutant.apply(change, to: configuration)
    for step in change.steps {
      guard case .addVoter(let node) = step, configuration.isLearner(node) else { continue }
      let lag = log.lastIndex - progress[node.slot].match
      if lag > settings.promotionLag { throw .learnerBehind(node, lag: lag) }
    }
    recallLeases(removedBy: change)
    let position = appendAsLeader(.configuration(change))
    leadership.pendingConfiguration = position.index
    return position
  }

  /// Reports that the host has applied all entries up to `index`, at most ``applicableIndex``.
  public mutating func applied(through index: LogIndex, at now: Instant) {
    guard fault == nil else { return }
    observe(now)
    let limit = applicableIndex
    precondition(index <= limit, "applied \(index) beyond the applicable index \(limit)")
    guard index > appliedIndex else { return }
    if !pendingConfigurations.isEmpty { applyConfigurations(through: index) }
    appliedIndex = index
    if configuration.isJoint { leaveJointIfDue() }
  }

  @inline(never)
  private mutating func applyConfigurations(through index: LogIndex) {
    while let first = pendingConfigurations.first, first <= index {
      pendingConfigurations.removeFirst()
      appliedIndex = first
      if case .configuration(let change) = log[first].payload { applyChange(change, at: first) }
    }
  }

  private mutating func applyChange(_ change: ConfigurationChange, at index: LogIndex) {
    // The leader rejected invalid changes before appending them, and all nodes apply the same entries.
    guard let next = try? mutant.apply(change, to: configuration) else { return }
    let before = configuration
    state.earlierConfigurations.append((until: index, configuration: before))
    configuration = next
    let oldPeers = peers
    rebuildMembership()
    effects.events.append(.configurationApplied(next, at: index))
    guard role == .leader else { return }
    for slot in peers where !oldPeers.contains(slot) { introduce(slot) }
    route { $0.reassign($1) }
    // An earlier leader may have proposed it.
    recallLeases(removedBy: change)
    if let target = transferTarget, !next.voters.contains(target) { abortTransfer() }
    state.recountAhead()
    if !next.isVoter(id) {
      // The leader was removed or demoted; the remaining voters elect a new one.
      if before.isVoter(id) { beginDeparture(from: index) }
      return
    }
    // A smaller quorum may have been reached already.
    commitByCounting()
    confirmReads()
  }

  /// Starts replicating to a new member, which may have been one before.
  private mutating func introduce(_ slot: Int) {
    state.resetProgress(of: slot)
    leadership.router.forget(slot)
    leadership.catchUps.forget(slot)
    leadership.lease.forgetPromise(of: slot)
    leadership.thrift.forget(slot)
    sendAppend(to: slot, evenIfEmpty: true)
  }

  /// Remains leader until a quorum of the remaining voters has durably recorded that the removal is committed.
  ///
  /// If it stepped down immediately, a remaining voter that is unaware of the commit would need the vote of the removed
  /// leader, whose log may be longer. A group could then never shrink from two voters to one.
  private mutating func beginDeparture(from index: LogIndex) {
    flushProposals()
    sendHeartbeatRound()
    leadership.departure = Leadership.Departure(index: index, round: state.round)
    for slot in peers { sendAppend(to: slot, evenIfEmpty: true) }
  }

  /// Records that the member has durably stored entries through `match`, and the commit index sent in `round`.
  mutating func continueDeparture(from slot: Int, match: LogIndex, round: Round) {
    guard let departure = leadership.departure, match >= departure.index, round >= departure.round else { return }
    guard !departure.informed.contains(slot) else { return }
    leadership.departure?.informed.append(slot)
    let informed = departure.informed + [slot]
    if state.quorum.isMet(.election, by: informed.contains) { becomeFollower(term: term, leader: nil) }
  }

  /// Leaves a joint configuration with automatic leave, once nothing is pending.
  mutating func leaveJointIfDue() {
    guard role == .leader, configuration.isJoint, configuration.leavesAutomatically else { return }
    if plays(.jointNeverLeft) { return }
    guard leadership.pendingConfiguration <= appliedIndex, state.transfer == nil else { return }
    let position = appendAsLeader(.configuration(.leaveJoint))
    leadership.pendingConfiguration = position.index
  }

  mutating func reportCaughtUpLearner(_ slot: Int) {
    guard !progress[slot].wasReportedCaughtUp, !progress[slot].votes else { return }
    let node = NodeID(slot: slot)
    guard configuration.isLearner(node), log.lastIndex - progress[slot].match <= settings.promotionLag else { return }
    progress[slot].wasReportedCaughtUp = true
    effects.events.append(.learnerCaughtUp(node))
  }
}
