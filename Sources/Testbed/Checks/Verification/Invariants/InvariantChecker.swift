import Raft

/// Observes the members of one group, and reports the first violation of a Raft invariant.
///
/// Call it for a node after each of its steps, and for every message as it leaves its sender. Of several violations in
/// one step, the one closest to the root cause is reported. A step's cost is proportional to what it changed: one
/// digest per appended entry and another when the entry is applied. It never depends on the log's length, except after
/// a restart, when the log is read once. Memory is bounded by `capacity` log indices.
package struct InvariantChecker: Sendable {
  private var shadows: ContiguousArray<NodeShadow?> = []
  private var promisedTerms: ContiguousArray<Term> = []
  private var electionSafety = ElectionSafety()
  private var leaderCompleteness = LeaderCompleteness()
  private var oneVotePerTerm = OneVotePerTerm()
  private var durableAcknowledgement = DurableAcknowledgement()
  private var leaseSafety = LeaseSafety()
  private var logMatching: LogMatching
  var relayHonesty = RelayIntegrity()
  var sentMatches = AcknowledgedMatches()
  var sentRejections = RelayedRejections()
  var readIndices = ReadIndexFreshness()
  private(set) var committed: CommittedLog
  private var keptAfterTrim = 1024
  /// How many observations found something changed.
  package private(set) var changes = 0

  /// Creates a checker for a new group. It keeps state for at most `capacity` log indices, and does not check older
  /// ones.
  package init(capacity: Int = 1 << 20) {
    logMatching = LogMatching(capacity: capacity)
    committed = CommittedLog(capacity: capacity)
  }

  /// Checks a node after a step. `incarnation` grows with each restart of the node.
  package mutating func observe(_ node: RaftNode, incarnation: Int = 0) -> InvariantViolation? {
    check(node, incarnation: incarnation, nil)
  }

  /// Checks a node after a step, including the invariants that need access to the disks.
  ///
  /// - Parameters:
  ///   - node: The node.
  ///   - incarnation: A number that grows with each restart of the node.
  ///   - configurations: Those in force at the node during the step: the one before it and those it applied.
  ///   - isDurable: Whether a node's disk holds the entry at a position, in its log or covered by its snapshot.
  package mutating func observe(
    _ node: UnsafePointer<RaftNode>, incarnation: Int, configurations: [Configuration],
    isDurable: (NodeID, LogPosition) -> Bool
  ) -> InvariantViolation? {
    withoutActuallyEscaping(isDurable) { isDurable in
      check(
        NodeInPlace(node), incarnation: incarnation,
        CommitRule.Step(configurations: configurations, isDurable: isDurable))
    }
  }

  /// Checks an election against the leases of the group's leaders, each by its own clock.
  package func observe(elected leader: NodeID, in term: Term, leases: [LeaseStatus]) -> InvariantViolation? {
    leaseSafety.checkElection(of: leader, in: term, leases: leases)
  }

  /// Checks a message as it leaves its sender. `leases` returns those of the group's leaders, and is called only for
  /// votes.
  package mutating func observe(
    sent envelope: Envelope, leases: () -> [LeaseStatus] = { [] }
  ) -> InvariantViolation? {
    let node = envelope.from
    switch envelope.message {
    case .voteResponse(let response) where response.isGranted:
      promise(node, response.term)
      return oneVotePerTerm.checkSent(by: node, for: envelope.to, in: response.term)
        ?? leaseSafety.checkVote(by: node, for: envelope.to, in: response.term, leases: leases())
    case .voteRequest(let request):
      promise(node, request.term)
      if request.isTransfer { leaseSafety.recordTransfer(to: node, in: request.term) }
      return oneVotePerTerm.checkSent(by: node, for: node, in: request.term)
        ?? leaseSafety.checkVote(by: node, for: node, in: request.term, leases: leases())
    case .appendAccepted(let accepted):
      promise(node, accepted.term)
      acknowledge(node, accepted.match, in: accepted.term)
    case .appendRejected(let rejected): sentRejections.recordRejection(node, rejected)
    case .snapshotReceived(let received):
      if received.progress == .installed { acknowledge(node, received.last, in: received.term) }
    case .appendEntries(let cut) where envelope.via != nil:
      return relayHonesty.check(cut, of: node, to: envelope.to, by: envelope.sender)
    case .relayAppend(let batch) where batch.leader == nil: relayHonesty.recordBatch(batch.append, by: node)
    case .readIndexRequest, .readIndexResponse: return readIndices.check(envelope, committed: committed.records.end)
    default: break
    }
    return nil
  }

  /// Checks a node's whole log, at the end of a run. Only this detects changes far from the log's tail.
  package mutating func audit(_ node: RaftNode) -> InvariantViolation? { checkLog(node) }

  /// Drops the promises of a departed member, so that a new one can have its node ID. What the group has committed, and which
  /// terms had a leader, still binds all.
  package mutating func forget(_ node: NodeID) {
    if node.slot < shadows.count { shadows[node.slot] = nil }
    if node.slot < promisedTerms.count { promisedTerms[node.slot] = .zero }
    electionSafety.forget(node)
    leaderCompleteness.forget(node)
    oneVotePerTerm.forget(node)
    durableAcknowledgement.forget(node)
    leaseSafety.forget(node)
    sentMatches.forget(node)
    sentRejections.forget(node)
  }

  mutating func checkLog(_ node: some ObservedNode) -> InvariantViolation? {
    if let violation = logMatching.check(node, from: node.firstIndex) { return violation }
    return StateMachineSafety().check(node, since: .blank(incarnation: 0), against: committed)
  }

  mutating func check(
    _ node: some ObservedNode, incarnation: Int, _ step: CommitRule.Step? = nil
  ) -> InvariantViolation? {
    while shadows.count <= node.id.slot { shadows.append(nil) }
    let known = shadows[node.id.slot]
    let isRestart = known?.incarnation != incarnation
    if !isRestart, known!.matches(node) { return nil }
    changes += 1
    let shadow = isRestart ? .blank(incarnation: incarnation) : known!
    if let violation = checkAll(node, since: shadow, isRestart: isRestart) { return violation }
    if let violation = CommitRule().check(node, since: shadow, step) { return violation }

    let last = node.lastPosition
    // Only a leader's log may not change in place.
    let holdsLast = node.role == .leader && last.index >= node.firstIndex
    let isSameEnd = !isRestart && last == shadow.last && shadow.lastDigest != 0
    shadows[node.id.slot] = NodeShadow(
      incarnation: incarnation, role: node.role, term: node.term, vote: node.vote, commit: node.commitIndex,
      applied: node.appliedIndex, first: node.firstIndex, last: last,
      lastDigest: isSameEnd ? shadow.lastDigest : holdsLast ? node.entry(at: last.index).payloadDigest : 0)
    if logMatching.count > 2 * keptAfterTrim { trim() }
    return nil
  }

  private mutating func checkAll(
    _ node: some ObservedNode, since shadow: NodeShadow, isRestart: Bool
  ) -> InvariantViolation? {
    let promised = node.id.slot < promisedTerms.count && isRestart ? promisedTerms[node.id.slot] : .zero
    if let found = TermMonotonic().check(node, since: shadow, promised: promised) { return found }
    if let found = oneVotePerTerm.check(node, since: shadow) { return found }
    if let found = electionSafety.check(node) { return found }
    if let found = LeaderAppendOnly().check(node, since: shadow) { return found }
    if let found = durableAcknowledgement.check(node, since: shadow, isRestart: isRestart) { return found }
    if isRestart || shadow.last != node.lastPosition {
      // The truncation point is unknown, but entries committed before the truncation cannot have changed.
      let start = isRestart ? node.firstIndex : shadow.isPrefix(of: node) ? shadow.last.index.next : shadow.commit.next
      if let found = logMatching.check(node, from: start) { return found }
    }
    if let found = CommitMonotonic().check(node, since: shadow) { return found }
    committed.extend(with: node)
    if let found = StateMachineSafety().check(node, since: shadow, against: committed) { return found }
    return leaderCompleteness.check(node, against: committed)
  }

  /// Checks an acknowledgement that leaves its node.
  ///
  /// An acknowledgement that waited for its write while the node moved to a later term may cover entries that the later
  /// leader has since replaced. That is harmless: that leader's voters did not have the entries when they voted, so the
  /// entries can no longer reach a majority. What was committed remains promised.
  private mutating func acknowledge(_ node: NodeID, _ match: LogIndex, in term: Term) {
    sentMatches.recordMatch(node, match, in: term)
    let shadow = node.slot < shadows.count ? shadows[node.slot] : nil
    let isOutdated = shadow.map { $0.term > term } ?? false
    durableAcknowledgement.recordAcknowledgement(
      by: node, upTo: isOutdated ? min(match, shadow?.commit ?? .zero) : match, in: term)
  }

  private mutating func promise(_ node: NodeID, _ term: Term) {
    while promisedTerms.count <= node.slot { promisedTerms.append(.zero) }
    promisedTerms[node.slot] = max(promisedTerms[node.slot], term)
  }

  /// Forgets what no node's log holds any more.
  private mutating func trim() {
    var first: LogIndex?
    var applied: LogIndex?
    for shadow in shadows {
      guard let shadow else { continue }
      first = min(first ?? shadow.first, shadow.first)
      applied = min(applied ?? shadow.applied, shadow.applied)
    }
    if let first { logMatching.drop(below: first) }
    if let first, let applied { committed.drop(below: min(first, applied)) }
    keptAfterTrim = max(1024, logMatching.count)
  }
}
