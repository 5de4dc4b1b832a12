/// One member of a Raft group as a sans-I/O state machine: inputs in, ``effects`` out, time and randomness passed in.
///
/// The host calls one or more inputs, then ``endTurn(at:)``, then drains ``effects``. It sends `messages`, persists
/// `writes` in order, applies entries up to ``applicableIndex``, and reports completed writes and applied entries. It
/// calls ``advance(to:)`` when ``nextDeadline`` is reached. The node never reads a clock or unseeded randomness, and
/// does not allocate for heartbeats.
public struct RaftNode: Sendable {
  /// This node.
  public let id: NodeID
  /// The node's settings.
  public let settings: Settings
  /// The pending actions for the host.
  public var effects = Effects()

  /// The candidate that the node voted for in its term.
  public internal(set) var vote: NodeID?
  /// The node's role in its term.
  public internal(set) var role: Role = .follower
  /// The leader of the term, when known.
  public internal(set) var leader: NodeID?
  /// The configuration in force.
  public internal(set) var configuration: Configuration
  /// The last index that the host reported as applied.
  public internal(set) var appliedIndex: LogIndex
  /// Whether the host reported that only reserved storage space is left.
  public internal(set) var isStorageNearlyFull = false
  /// Whether the host reported that its machine is about to be shut down.
  public internal(set) var isLeaving = false
  /// Whether the host reported that the process is about to exit.
  var isStopping = false
  /// Whether this node's storage is a copy, and so may lack entries that the node has acknowledged. The host sets it at the start.
  ///
  /// Its vote then counts only in a unanimous election, until a leader has confirmed its log.
  package var isProvisional = false
  /// A voter whose campaign it has ignored since its last heartbeat response.
  var ignoredCandidate: NodeID?
  /// How much this node is preferred as leader: leadership moves to the healthy voter with the highest priority.
  ///
  /// It has no effect on elections, so any voter may win one. A leader with priority 0 then transfers leadership as soon as it can. The
  /// value is not stored, so the host sets it at every start.
  public var priority = RaftNode.defaultPriority
  /// The ``priority`` of a node whose host has set none.
  public static var defaultPriority: UInt8 { 1 }
  /// Whether a member or an observer is catching up from this node; see ``setEgressStatus(_:)``.
  public internal(set) var isTransferringState = false
  /// Counts of rare protocol events.
  public internal(set) var counters = NodeCounters()
  /// Why the node stopped permanently. A stopped node ignores all input.
  public internal(set) var fault: NodeFault?
  /// Whether the node is a witness. Its host then applies no command, serves no read, and takes snapshots without a state.
  ///
  /// A node learns this from its first configuration or from a snapshot, and stays a witness after its removal.
  @inlinable @inline(__always)
  public var isWitness: Bool { state.isWitness }
  /// Whether the node is new and has not yet caught up with a leader.
  package internal(set) var isJoining: Bool
  /// The entries above the applied index that change the configuration.
  @usableFromInline var pendingConfigurations: [LogIndex] = []
  /// Whether this node votes in the configuration in force.
  var votes = false
  var ballots: ContiguousArray<Ballot> = []
  /// When a follower next offers to relay; never until it has a heartbeat of the leader.
  @usableFromInline var enlistmentDeadline = Instant.distantFuture
  var hasRetiredAsRelay = false
  /// When a paced message to a member or an observer is due.
  @usableFromInline var transferDeadline = Instant.distantFuture
  @usableFromInline var mutant = ActiveMutant()

  // The components, which docs/internals/architecture.md shows.

  @usableFromInline var state: ReplicationState
  @usableFromInline var timer: ElectionTimer
  @usableFromInline var leadership = Leadership()
  var fetcher: StateFetcher
  var feeds: FeedSource
  var retention = Retention()
  @usableFromInline var witnessRetention = WitnessRetention()
  var snapshotWait = SnapshotWait()
  var knownSecretaries = KnownSecretaries()
  var ownSpeed = LeaderSpeed()
  var stranding = Stranding()
  var takeoverBackoff = TakeoverBackoff()

  /// The latest term the node has seen.
  @inlinable @inline(__always)
  public var term: Term { state.term }
  /// The last index known to be committed.
  @inlinable @inline(__always)
  public var commitIndex: LogIndex { state.commitIndex }
  @inline(__always) var now: Instant { state.now }
  @inline(__always) var peers: ContiguousArray<Int> { state.peers }
  @inlinable var log: RaftLog {
    @_transparent _read { yield state.log }
    @_transparent _modify { yield &state.log }
  }
  @inlinable var writes: WriteTracker {
    @_transparent _read { yield state.writes }
    @_transparent _modify { yield &state.writes }
  }
  var progress: ContiguousArray<Progress> {
    @_transparent _read { yield state.progress }
    @_transparent _modify { yield &state.progress }
  }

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
    guard role == .leader else { return min(min(timer.deadline, enlistmentDeadline), transferDeadline) }
    return min(min(leadership.nextDeadline, state.transfer?.deadline ?? .distantFuture), transferDeadline)
  }

  /// Starts a node from its persistent state.
  public init(
    id: NodeID, state: DurableState, settings: Settings, random: RandomSource, now: Instant
  ) throws(RecoveryRefusal) {
    guard id <= NodeID.largest else { throw .identifierTooLarge(id) }
    (self.id, self.settings) = (id, settings.effective)
    self.state = ReplicationState(id: id, durable: state, settings: self.settings, now: now)
    let last = self.state.log.last
    // Committed entries were durable, so a shorter log has lost data.
    guard state.hardState.commit <= last.index else {
      throw .commitBeyondLog(commit: state.hardState.commit, last: last.index)
    }
    guard last.term <= state.hardState.term else { throw .entryBeyondTerm(last: last, term: state.hardState.term) }
    (vote, configuration, appliedIndex) = (
      state.hardState.vote, state.snapshot.configuration.unmarked, state.snapshot.last.index
    )
    fetcher = StateFetcher(id: id)
    feeds = FeedSource(
      id: id, limits: TransferLimits(settings), expiry: settings.feedExpiry, capacity: settings.maximumFeeds)
    // A restarted node has forgotten any lease that it granted, so it waits one out before voting. This includes term
    // zero, because rounds are acknowledged before their term is durable.
    let mayHavePromised = self.settings.readConfirmation != .round
    timer = ElectionTimer(random: random, stickyUntil: mayHavePromised ? now + settings.timeouts.stickiness : .zero)
    // After a restart, a joiner may have some of the log, but not yet the entry that adds it.
    isJoining = !state.snapshot.configuration.members.contains(id)
    for (offset, entry) in state.entries.enumerated() {
      guard case .configuration(let change) = entry.payload else { continue }
      pendingConfigurations.append(log.firstIndex + offset)
      if change.steps.contains(where: { $0.node == id }) { isJoining = false }
    }
    // It has forgotten why it compacted its log, so that counts as a gap until the full voters are past it.
    if isWitness { witnessRetention.recordSkip(to: state.snapshot.last.index) }
    rebuildMembership()
    timer.restart(self.state)
  }
}
