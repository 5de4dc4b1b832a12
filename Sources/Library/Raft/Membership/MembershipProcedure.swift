/// Reaches one ``MembershipGoal`` without costing the group its quorum. Sans-I/O: the host polls the group, calls
/// ``nextStep(_:at:)``, executes the step, and repeats after a short pause.
///
/// The rules:
///
/// * A new node joins as a learner. It is promoted when it is reachable and lags by less than an election timeout.
/// * A change is proposed only when a majority knows the configuration before it, and a majority of the one after it is reachable.
///   Where its own commit would not show that, this majority must also keep up with the log: a voter whose disk has stalled still replies.
/// * With a smaller commit quorum, "majority" means the election quorum. A group that can only commit may still replace its lost voters.
/// * A voter leaves only when the others hold what it holds. A new witness has no entries for a full voter that is away.
/// * Nor does it leave the group to voters that have a notice, or that would accept no writes as the leader.
/// * A leader transfers leadership before it loses its vote. If it is replaced, its successor is promoted first, and can take over.
/// * The goal is reached when a majority of the new voters has applied it. Configurations take effect when they are applied, so
///   until then the voters may need a node of the old configuration to elect a leader.
///
/// Each step follows from the view, so the host need not report what became of a proposal: a rejected or lost one is repeated,
/// and a procedure that was interrupted can be started again. A host that runs all procedures of a group sets
/// ``GroupView/isChangePending`` while another one ``isChanging`` the group. Any other host sets a ``VoterFloor``, and has the
/// leader reject a proposal unless its configuration is still that of the view.
package struct MembershipProcedure: Sendable {
  /// What the host is to do.
  package enum Step: Hashable, Sendable {
    case wait
    /// Propose this to the leader of the view.
    case propose(ConfigurationChange)
    /// Ask the leader of the view for this transfer, as one that is retiring.
    case transferLeadership(to: NodeID)
    /// The goal is reached. Only a forced change ends without confirmation by a majority.
    case done(isConfirmed: Bool)
    case failed(MembershipFailure)
  }

  /// After this many transfers the leader removes itself, since a less healthy successor transfers leadership back.
  private static let mostTransfers = 2

  package let goal: MembershipGoal
  /// Whether the last step was a proposal.
  package private(set) var isChanging = false

  private let isForced: Bool
  private let addsWitness: Bool?
  private let settings: Settings
  /// How long a node may be unreachable before the procedure fails. A new leader has not heard from any node yet.
  private let gracePeriod: TimeSpan
  private let timeout: TimeSpan?

  private var floor: VoterFloor
  private var lastProgress: Instant
  private var progress: Progress?
  /// The failure to report on a timeout.
  private var obstacle = MembershipFailure.timedOut
  private var unreachableSince: Instant?
  private var catchUpRound: CatchUpRound?
  /// The end of the leader's log when the goal was first seen. It covers changes that were still in flight then.
  private var confirmationTarget: LogPosition?
  /// The end of the leader's log when the voters that remain were first asked to keep up.
  private var quorumTarget: LogPosition?
  private var transfers = TransferAttempts()
  private var hasProposedPromotion = false
  /// The quorum that the last proposal relied on.
  private var reliedOn = Quorum.Kind.both

  /// One round of catch-up, in which the learner must reach the leader's log end as of `start` (Raft thesis, 4.2.1). A
  /// lag in entries alone says nothing while the log is short, or its entries are large.
  private struct CatchUpRound {
    var target: LogPosition
    var start: Instant
    /// Whether it was seen to be unfinished after an election timeout. Hosts may poll less often than that.
    var isSlow = false
  }

  /// The state that changes while the procedure makes progress.
  private struct Progress: Equatable {
    var configuration: Configuration
    var match: LogIndex?
    var snapshotBytes: Int?
  }

  /// Starts a procedure for a group with these settings. It fails after `timeout` without progress, and never with nil; a
  /// learner may take any time as long as it catches up. `isForced` removes or demotes a voter even if that costs the quorum.
  /// `addsWitness` says whether a new node is a witness; by default only the successor of one is.
  package init(
    _ goal: MembershipGoal, settings: Settings, timeout: TimeSpan?, isForced: Bool = false,
    floor: VoterFloor = .unchecked, addsWitness: Bool? = nil, at now: Instant
  ) {
    self.addsWitness = addsWitness
    self.floor = floor
    self.goal = goal
    self.isForced = isForced
    self.timeout = timeout
    self.settings = settings
    gracePeriod = settings.timeouts.membershipGrace
    lastProgress = now
  }

  /// The goal that undoes a failed or cancelled procedure; nil when there is nothing to undo. A replacement that may
  /// have taken effect is not undone, since the group would lose a voter.
  package var rollback: MembershipGoal? {
    if case .replace = goal, hasProposedPromotion { return nil }
    return goal.joining.map { .remove($0) }
  }

  /// The next step; `view` is nil when no leader replied.
  package mutating func nextStep(_ view: GroupView?, at now: Instant) -> Step {
    var step = Step.wait
    if let view {
      recordProgress(view, at: now)
      step = decide(view, at: now)
    } else {
      unreachableSince = nil
      if obstacle != .unconfirmed { obstacle = .timedOut }
    }
    switch step {
    case .done, .failed: break
    case .wait, .propose, .transferLeadership:
      guard let timeout else { break }
      // A learner shows no progress while it makes a snapshot durable. Allow for a disk that writes 5 MB/s.
      let bytes = now - (unreachableSince ?? now) < timeout ? progress?.snapshotBytes ?? 0 : 0
      if now - lastProgress >= timeout + .milliseconds(Int64(bytes / 5_000)) { step = .failed(obstacle) }
    }
    if case .propose = step { isChanging = true } else { isChanging = false }
    return step
  }

  private mutating func recordProgress(_ view: GroupView, at now: Instant) {
    var current = Progress(configuration: view.configuration)
    if let node = goal.promoted, view.configuration.isLearner(node), let learner = view.member(node) {
      // A new leader starts from a match of zero, which is no progress.
      current.match = max(learner.match, progress?.match ?? .zero)
      current.snapshotBytes = learner.snapshotBytes ?? progress?.snapshotBytes
    } else if let target = quorumTarget?.index {
      // The sum grows while any member nears the target.
      current.match = LogIndex(view.members.reduce(0) { $0 + min($1.match, target).rawValue })
    }
    if progress != nil, current != progress { lastProgress = now }
    progress = current
  }

  private mutating func decide(_ view: GroupView, at now: Instant) -> Step {
    let configuration = view.configuration
    let since = unreachableSince.take() ?? now
    obstacle = .timedOut
    if floor == .intended { floor = .count(goal.intendedVoterCount(from: configuration)) }
    if configuration.isJoint {
      return configuration.leavesAutomatically ? .wait : .failed(.invalid(.mustLeaveJointFirst))
    }
    if let failure = misfit(configuration) { return .failed(failure) }

    guard let change = nextChange(in: configuration, ledBy: view.leader) else { return confirm(view) }
    confirmationTarget = nil
    guard !view.isChangePending else { return .wait }

    let next: Configuration
    do { next = try configuration.applyingSteps(of: change) } catch { return .failed(.invalid(error)) }
    if next.voters.isEmpty { return .failed(.invalid(.noVotersLeft)) }
    if let problem = next.safetyProblem { return .failed(.unsafe(problem)) }
    if let node = goal.retiring, let failure = floor.violation(retiring: node, from: configuration, to: next) {
      return .failed(failure)
    }

    let learner = goal.promoted.flatMap { configuration.isLearner($0) ? $0 : nil }
    if let learner, !configuration.isWitness(learner), view.reports[learner]?.configuration.isWitness(learner) == true {
      return .failed(.hasNoState(learner))
    }
    if let learner, let reason = reasonNotToPromote(learner, view, at: now) {
      obstacle = reason
      if reason == .unreachable(learner), progress?.snapshotBytes != nil { unreachableSince = since }
      // A node that has just been added may still be starting.
      return goal.joining == nil && reason == .unreachable(learner) ? failAfterGracePeriod(since, now) : .wait
    }
    // A group that cannot elect has nothing to lose, unless the change takes a reachable voter away.
    let isDegraded = goal.retiring.map(view.isReachable) != true && !configuration.isQuorum(where: view.isReachable)
    let kind = isDegraded ? Quorum.Kind.commit : .both
    if !isForced {
      guard
        configuration.hasQuorum(
          kind, where: { view.isReachable($0) && view.reports[$0]?.configuration == configuration })
      else {
        if !configuration.hasQuorum(kind, where: view.isReachable) {
          obstacle = .quorumUnreachable(configuration.voters.filter { !view.isReachable($0) })
        }
        return .wait
      }
      if change.commitQuorum != nil, !next.incomingHalf.isQuorum(where: view.isReachable) {
        obstacle = .quorumUnreachable(next.voters.filter { !view.isReachable($0) })
        return failAfterGracePeriod(since, now)
      }
      if let retiring = goal.retiring {
        let unfit = votersNotToCountOn(in: next, without: retiring, view)
        if !next.hasQuorum(kind, where: { !unfit.contains($0) }) {
          obstacle = .wouldLoseQuorum(retiring, unreachable: unfit)
          // Behind a saturated link, reachable voters may take any time as long as they advance.
          let isOnlyLag = next.isQuorum(where: view.isReachable)
          return failAfterGracePeriod(isOnlyLag ? max(since, lastProgress) : since, now)
        }
        if view.leavesTooFewStaying(in: next) {
          obstacle = .stillNeeded(retiring)
          return failAfterGracePeriod(since, now)
        }
        if let behind = voterLeftBehind(in: next, without: retiring, view) {
          obstacle = .wouldLoseCopy(retiring, behind: behind)
          // The notice bounds this wait, and a new attempt might come too late.
          if view.reports[retiring]?.isLeaving == true { lastProgress = now }
          return .wait
        }
      }
    }
    if !next.voters.contains(view.leader), let step = transferStep(view, to: next, at: now) { return step }
    if learner != nil { hasProposedPromotion = true }
    reliedOn = kind
    return .propose(change)
  }

  private func nextChange(in configuration: Configuration, ledBy leader: NodeID) -> ConfigurationChange? {
    if let node = goal.joining, !configuration.members.contains(node) {
      var change = ConfigurationChange([.addLearner(node)])
      if addsWitness ?? goal.removed.map(configuration.isWitness) ?? false { change.witnesses = [node] }
      return change
    }
    guard var change = goal.remainingChange(in: configuration) else { return nil }
    // Otherwise leadership would leave the site, and a sole voter would have no successor at all.
    if change.steps.count > 1, goal.retiring == leader, !configuration.isWitness(leader) { change.steps.removeLast() }
    return change
  }

  /// The full voter for which `retiring` holds entries that the other voters of `next` do not. The copy on a node that is lost is not
  /// worth a wait. A node with a notice keeps its copy until the last moment at which the change can still have its vote.
  private func voterLeftBehind(in next: Configuration, without retiring: NodeID, _ view: GroupView) -> NodeID? {
    guard view.isReachable(retiring), let report = view.reports[retiring],
      !report.isLeaving || report.timeLeft > settings.timeouts.lastChange, let gap = view.gap(in: next),
      gap.entries > view.gap(in: view.configuration)?.entries ?? 0
    else { return nil }
    return gap.behind
  }

  /// The voters of `next` that are unreachable, or have yet to show that they make entries durable.
  private mutating func votersNotToCountOn(in next: Configuration, without retiring: NodeID, _ view: GroupView)
    -> [NodeID]
  {
    let count = view.configuration.voters.count
    // Otherwise the commit of the change shows it, together with the catch-up of a successor.
    let needsProof = next.commitQuorum != .majority || next.voters.count < count && !count.isMultiple(of: 2)
    guard needsProof, view.isReachable(retiring) else {
      return next.voters.filter { !view.isReachable($0) }
    }
    if quorumTarget?.term != view.term { quorumTarget = LogPosition(index: view.lastIndex, term: view.term) }
    let target = quorumTarget!.index
    return next.voters.filter { !view.isReachable($0) || view.member($0)!.match < target }
  }

  /// Why the goal is invalid in a configuration; nil if it is valid.
  private func misfit(_ configuration: Configuration) -> MembershipFailure? {
    switch goal {
    case .promote(let node), .demote(let node): configuration.members.contains(node) ? nil : .notMember(node)
    case .replace(let old, let new) where old == new: .invalid(.invalidStep(.remove(old)))
    case .replace(let old, let new):
      configuration.isVoter(old) || (configuration.isVoter(new) && !configuration.isLearner(old)) ? nil : .notVoter(old)
    case .addLearner, .addVoter, .remove, .commitQuorum: nil
    }
  }

  private mutating func failAfterGracePeriod(_ since: Instant, _ now: Instant) -> Step {
    unreachableSince = since
    return now - since >= gracePeriod ? .failed(obstacle) : .wait
  }

  private mutating func reasonNotToPromote(_ node: NodeID, _ view: GroupView, at now: Instant) -> MembershipFailure? {
    let previous = catchUpRound.take()
    guard view.isReachable(node), let learner = view.member(node) else { return .unreachable(node) }
    let lag = max(0, view.lastIndex - learner.match)
    var round = CatchUpRound(target: LogPosition(index: view.lastIndex, term: view.term), start: now)
    // A slow round is followed by another, and so is one of an earlier leader, whose log may have been longer.
    if let last = previous, last.target.term == view.term, !last.isSlow || learner.match < last.target.index {
      round = last
    }
    let isFinished = learner.match >= round.target.index
    round.isSlow = !isFinished && now - round.start > gracePeriod
    let hasLog = learner.snapshotBytes == nil && isFinished && lag <= settings.promotionLag
    if hasLog || !isFinished { catchUpRound = round }
    return hasLog ? nil : .stalled(node, lag: lag)
  }

  /// Transfers leadership to a voter of `next`; nil when the leader should propose its own removal. It then remains
  /// leader until a majority knows of the removal. It rejects that if no successor could be elected, so both are tried twice.
  private mutating func transferStep(_ view: GroupView, to next: Configuration, at now: Instant) -> Step? {
    let cycle = Self.mostTransfers + 1
    if transfers.count == 2 * cycle, transfers.isDue(at: now) { return .failed(.invalid(.noSuccessor)) }
    guard transfers.isDue(at: now) else { return transfers.count.isMultiple(of: cycle) ? nil : .wait }
    guard transfers.count % cycle < Self.mostTransfers else {
      transfers.record(view.leader, settings, at: now)
      return nil
    }
    func rank(_ node: NodeID) -> (Int, Int, Int, LogIndex) {
      (
        view.reports[node]?.isFitToLead == true ? 1 : 0, -transfers.count(of: node), -view.rank(of: node),
        view.member(node)?.match ?? .zero
      )
    }
    let candidates = next.voters.filter { view.configuration.isFullVoter($0) && view.isReachable($0) }
    guard let successor = candidates.max(by: { rank($0) < rank($1) }) else { return nil }
    transfers.record(successor, settings, at: now)
    return .transferLeadership(to: successor)
  }

  private mutating func confirm(_ view: GroupView) -> Step {
    // The next leader's log may be shorter.
    if confirmationTarget?.term != view.term {
      confirmationTarget = LogPosition(index: view.lastIndex, term: view.term)
    }
    let target = confirmationTarget!.index
    let configuration = view.configuration
    // Reports are newer than the leader's status, and may show that a change in flight has undone the goal.
    func agrees(_ node: NodeID) -> Bool {
      view.reports[node].map { $0.appliedIndex >= target && goal.isReached(in: $0.configuration) } ?? false
    }
    if configuration.hasQuorum(reliedOn, where: agrees) { return .done(isConfirmed: true) }
    if isForced, !configuration.isQuorum(where: view.isReachable) { return .done(isConfirmed: false) }
    obstacle = .unconfirmed
    return .wait
  }
}
