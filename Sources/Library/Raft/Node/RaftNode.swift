/// One member of a Raft group as a sans-I/O state machine: inputs in, ``effects`` out, time and randomness passed in.
///
/// The host calls one or more inputs, then ``endTurn(at:)``, then drains ``effects``. It sends `messages`, persists
/// `writes` in order, applies entries up to ``applicableIndex``, and reports completed writes and applied entries. It
/// calls ``advance(to:)`` when ``nextDeadline`` is reached. The node never reads a clock or unseeded randomness, and
/// does not allocate for heartbeats.
///
/// Frequently used getters are inlined, because calling one would copy the whole node.
public struct RaftNode: Sendable {
  /// This node.
  public let id: NodeID
  /// The node's settings.
  public let settings: Settings
  /// The pending actions for the host.
  public var effects = Effects()

  // Persistent state.

  /// The latest term the node has seen.
  public internal(set) var term: Term
  /// The candidate that the node voted for in its term.
  public internal(set) var vote: NodeID?
  @usableFromInline var log: RaftLog
  @usableFromInline var writes: WriteTracker

  // State of all roles.

  /// The node's role in its term.
  public internal(set) var role: Role = .follower
  /// The leader of the term, when known.
  public internal(set) var leader: NodeID?
  /// The configuration in force.
  public internal(set) var configuration: Configuration
  /// The last index known to be committed.
  public internal(set) var commitIndex: LogIndex
  /// The last index that the host reported as applied.
  public internal(set) var appliedIndex: LogIndex
  /// Whether the host reported that only reserved storage space is left.
  public internal(set) var isStorageNearlyFull = false
  /// Whether the host reported that its machine is about to be shut down.
  public internal(set) var isLeaving = false
  /// When a follower next offers to relay; never until it has a heartbeat of the leader.
  @usableFromInline var enlistmentDeadline = Instant.distantFuture
  var hasRetiredAsRelay = false
  var knownSecretaries = KnownSecretaries()
  /// Whether this node was too slow as leader. It outlasts the term, so that leadership does not return immediately.
  var leaderOutliers = OutlierDetector()
  /// Counts of rare protocol events.
  public internal(set) var counters = NodeCounters()
  /// Why the node stopped permanently. A stopped node ignores all input.
  public internal(set) var fault: NodeFault?
  /// The entries above the applied index that change the configuration.
  @usableFromInline var pendingConfigurations: [LogIndex] = []
  /// The configurations in force between the snapshot and the applied index, oldest first, each with the index that
  /// ended it.
  var earlierConfigurations: [(until: LogIndex, configuration: Configuration)] = []
  var quorum: Quorum
  var random: RandomSource
  #if Mutants
    /// The active mutant; nil except under the fuzzer.
    @usableFromInline package internal(set) var mutant: Mutant? {
      didSet { mutantTag = mutant?.tag ?? 0 }
    }
    /// The mutant as a number: hosts check it constantly, and comparing numbers needs no copy of the node.
    @usableFromInline var mutantTag: UInt8 = 0
  #endif
  var now: Instant

  // Follower and candidate state.

  /// The randomized election timeout, drawn again by each `restartElectionTimer()`.
  var electionTimeout: TimeSpan
  @usableFromInline var electionDeadline: Instant
  /// Until when other candidates are ignored because a leader was heard (thesis, 4.2.3).
  var stickyUntil: Instant = .zero
  /// How many consecutive election timeouts the node has skipped, so that one with better storage is elected.
  var timeoutsPassed = 0
  /// The highest round seen from the leader of this term.
  var seenRound: Round = .zero
  var ballots: ContiguousArray<Ballot> = []
  /// The snapshot that is being received, and its progress.
  var arriving: ArrivingSnapshot?
  /// The snapshot that is being fetched from a delegate instead of the leader.
  var delegation = SnapshotDelegation.none
  /// The entries that are being fetched from a delegate. It ends with the term.
  var backlogFetch: BacklogFetch?
  /// The entries that lagging members need, as a leader last reported.
  var retention: RetentionHint?
  /// Whether the node is new and has not yet caught up with a leader.
  package internal(set) var isJoining: Bool

  // Leader state.

  @usableFromInline var leadership = Leadership()
  /// Per-member progress by slot; meaningful while leading.
  var progress: ContiguousArray<Progress> = []
  /// Whether this node votes in the configuration in force.
  var votes = false
  /// The slots of all members but this node, in order.
  var peers: ContiguousArray<Int> = []
  /// The members' localities by slot, as far as the host has set them.
  var localities: ContiguousArray<Locality?> = []

  // Observer feeds.

  /// The observers that take a committed feed from this node.
  var feeds: FeedSource
  /// Whether a member or an observer is catching up from this node; see ``setEgressStatus(_:)``.
  public internal(set) var isTransferringState = false
  var snapshotWait = SnapshotWait()
  /// When a paced message of such a transfer is due.
  @usableFromInline var transferDeadline = Instant.distantFuture

  /// The term of the entry at `index`; nil when it is compacted away or beyond the end.
  public func term(at index: LogIndex) -> Term? { log.term(at: index) }

  /// The entry at an index between ``firstIndex`` and the end of the log.
  @inlinable
  public func entry(at index: LogIndex) -> Entry { log[index] }

  /// The index of the first entry held; entries before it are in the snapshot.
  @inlinable
  public var firstIndex: LogIndex { log.firstIndex }

  /// The end of the log.
  @inlinable
  public var lastPosition: LogPosition { log.last }

  /// The last index that a leader knows to be durable in a member's log; zero for others and when not leading.
  public func matchIndex(of member: NodeID) -> LogIndex {
    role == .leader && member.slot < progress.count ? progress[member.slot].match : .zero
  }

  /// The snapshot that the log continues.
  public var snapshot: SnapshotDescription { log.snapshot }

  /// The last index that is durable on this node.
  @inlinable
  public var durableIndex: LogIndex { writes.durableIndex }

  /// The last index that the host may apply now: committed and durable here.
  ///
  /// A configuration takes effect only once the commit index that covers it is durable, too: a node that restarts must
  /// not fall back to a configuration older than one it acted under.
  @inlinable
  @inline(__always)
  public var applicableIndex: LogIndex {
    let limit = plays(.appliesUncommitted) ? writes.durableIndex : min(commitIndex, writes.durableIndex)
    if let first = pendingConfigurations.first, first <= limit, writes.durableCommit < first {
      return max(appliedIndex, first.previous)
    }
    return limit
  }

  /// Whether the node was started with no configuration at all, to join a group: the leader gives it the
  /// configuration that the log continues, as a snapshot, before any entry.
  package var isBlank: Bool { log.snapshot.configuration.voters.isEmpty }

  /// When ``advance(to:)`` is to be called next.
  @inlinable
  @inline(__always)
  public var nextDeadline: Instant {
    if fault != nil { return .distantFuture }
    return min(role == .leader ? leadership.nextDeadline : min(electionDeadline, enlistmentDeadline), transferDeadline)
  }

  /// Starts a node from its persistent state.
  public init(
    id: NodeID, state: DurableState, settings: Settings, random: RandomSource, now: Instant
  ) throws(RecoveryRefusal) {
    let log = RaftLog(snapshot: state.snapshot, entries: state.entries)
    guard id <= NodeID.largest else { throw .identifierTooLarge(id) }
    // Committed entries were durable, so a shorter log has lost data.
    guard state.hardState.commit <= log.lastIndex else {
      throw .commitBeyondLog(commit: state.hardState.commit, last: log.lastIndex)
    }
    guard log.last.term <= state.hardState.term else {
      throw .entryBeyondTerm(last: log.last, term: state.hardState.term)
    }
    self.id = id
    self.settings = settings.effective
    self.log = log
    self.random = random
    self.now = now
    term = state.hardState.term
    vote = state.hardState.vote
    configuration = state.snapshot.configuration
    quorum = Quorum(configuration)
    commitIndex = max(state.hardState.commit, state.snapshot.last.index)
    appliedIndex = state.snapshot.last.index
    writes = WriteTracker(durableIndex: log.lastIndex, durableCommit: commitIndex)
    feeds = FeedSource(
      id: id, limits: TransferLimits(settings), expiry: settings.feedExpiry, capacity: settings.maximumFeeds)
    // After a restart, a joiner may have some of the log, but not yet the entry that adds it.
    isJoining = !state.snapshot.configuration.members.contains(id)
    electionTimeout = .zero
    electionDeadline = now
    for (offset, entry) in state.entries.enumerated() {
      guard case .configuration(let change) = entry.payload else { continue }
      pendingConfigurations.append(log.firstIndex + offset)
      if change.steps.contains(where: { $0.node == id }) { isJoining = false }
    }
    // A restarted node has forgotten any lease that it granted, so it waits one out before voting. This includes term
    // zero, because rounds are acknowledged before their term is durable.
    if case .lease = self.settings.readConfirmation {
      stickyUntil = now + settings.electionTimeout.lowerBound
    }
    rebuildMembership()
    restartElectionTimer()
  }
}

/// Why a node cannot start from its persistent state.
public enum RecoveryRefusal: Error, Sendable, Hashable {
  /// The identifier is beyond ``NodeID/largest``.
  case identifierTooLarge(NodeID)
  /// Entries that were committed are missing.
  case commitBeyondLog(commit: LogIndex, last: LogIndex)
  /// The log holds an entry with a term above the persisted term.
  case entryBeyondTerm(last: LogPosition, term: Term)
}

/// Why a node stopped permanently: continuing could destroy committed data.
public enum NodeFault: Error, Sendable, Hashable {
  /// The leader says that this node acknowledged entries which it does not have.
  case acknowledgedEntriesLost(commit: LogIndex, last: LogIndex)
  /// A leader's log contradicts an entry that this node knows to be committed.
  case committedEntryContradicted(at: LogIndex, held: Term, received: Term)
  /// Two leaders in one term.
  case twoLeaders(term: Term, NodeID, NodeID)
  /// The host could not make a write durable; `after` is the last one that is.
  case durableWriteFailed(after: WriteSequence)
  /// The state machine can no longer apply committed entries or serve reads.
  case stateMachineFailed
}
