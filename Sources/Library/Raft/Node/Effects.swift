/// The actions that a node requests from its host. The node's inputs fill it, and the host drains it.
///
/// Everything in `messages` may be sent immediately: the node withholds messages that depend on pending writes until
/// the host reports those writes durable. Buffers keep their capacity between turns.
public struct Effects: Sendable {
  /// Messages to send now, in order.
  public var messages: ContiguousArray<Envelope> = []
  /// Writes to make durable, in order; completions are reported with ``RaftNode/writesCompleted(through:at:)``.
  public var writes: ContiguousArray<Write> = []
  /// Reads that have their index or were rejected.
  public var reads: ContiguousArray<ReadOutcome> = []
  /// Snapshot chunks that the node wants to send. Supply each with
  /// ``RaftNode/supplySnapshotChunk(_:bytes:isLast:at:)``, which may immediately request the next one.
  public var snapshotChunkRequests: ContiguousArray<SnapshotChunkRequest> = []
  /// Received snapshot chunks, to be staged in order. After the last one, the host restores the state machine, makes
  /// the snapshot durable and calls ``RaftNode/snapshotInstalled(_:at:)``.
  ///
  /// The snapshot must become durable after all earlier writes. It replaces the whole stored log, and writes issued
  /// meanwhile carry no entries. A snapshot at position zero (an empty state machine and the initial configuration) has
  /// one empty chunk.
  public var snapshotChunks: ContiguousArray<InstallSnapshot> = []
  /// Events for traces and callers. They require no action.
  public var events: ContiguousArray<Event> = []
  /// Members whose lag behind the leader has doubled since the last report, and members that have since caught up; for
  /// traces and operators.
  public var lags: ContiguousArray<MemberProgress> = []

  /// No effects.
  public init() {}

  /// Whether there is nothing to do.
  @inlinable
  public var isEmpty: Bool {
    messages.isEmpty && writes.isEmpty && reads.isEmpty && snapshotChunkRequests.isEmpty && snapshotChunks.isEmpty
      && events.isEmpty && lags.isEmpty
  }

  /// Removes all effects, keeping the buffers' capacity.
  @inlinable
  public mutating func removeAll() {
    if !messages.isEmpty { messages.removeAll(keepingCapacity: true) }
    if !writes.isEmpty { writes.removeAll(keepingCapacity: true) }
    if !reads.isEmpty { reads.removeAll(keepingCapacity: true) }
    if !snapshotChunkRequests.isEmpty { snapshotChunkRequests.removeAll(keepingCapacity: true) }
    if !snapshotChunks.isEmpty { snapshotChunks.removeAll(keepingCapacity: true) }
    if !events.isEmpty { events.removeAll(keepingCapacity: true) }
    if !lags.isEmpty { lags.removeAll(keepingCapacity: true) }
  }
}

extension RaftNode {
  /// Whether ``effects`` holds anything.
  @inlinable
  @inline(__always)
  public var hasOwnEffects: Bool { !effects.isEmpty }
}

/// The state that a node persists in addition to its log: term, vote and a lower bound of the commit index.
public struct HardState: Sendable, Hashable {
  /// The latest term the node has seen.
  public var term: Term
  /// The candidate that the node voted for in that term.
  public var vote: NodeID?
  /// An index known to be committed; written with configuration entries and never above the log's end.
  public var commit: LogIndex

  /// Creates a hard state.
  public init(term: Term = .zero, vote: NodeID? = nil, commit: LogIndex = .zero) {
    self.term = term
    self.vote = vote
    self.commit = commit
  }
}

/// The sequence number of a node's write. Never reused, so a late completion cannot be mistaken for that of a later
/// write.
@frozen
public struct WriteSequence: Hashable, Comparable, Sendable {
  /// The number.
  public var rawValue: UInt64

  /// Creates a sequence number from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// Orders by number.
  @inlinable
  public static func < (left: WriteSequence, right: WriteSequence) -> Bool { left.rawValue < right.rawValue }
}

/// One atomic write: all of it is durable or none of it is. Writes become durable in the order of their sequence
/// numbers.
public struct Write: Sendable {
  /// The number to report when the write is durable.
  public var sequence: WriteSequence
  /// The hard state, when it changed.
  public var hardState: HardState?
  /// The index of the first of `entries`. The stored log is truncated from this index, even if there are no entries.
  /// Without entries, it may lie beyond the end of a log that a snapshot has replaced; then nothing is truncated.
  public var firstIndex: LogIndex
  /// The entries that end the log; empty when only the hard state changed.
  public var entries: ArraySlice<Entry>

  /// Creates a write.
  public init(sequence: WriteSequence, hardState: HardState?, firstIndex: LogIndex, entries: ArraySlice<Entry>) {
    self.sequence = sequence
    self.hardState = hardState
    self.firstIndex = firstIndex
    self.entries = entries
  }
}

/// The result of a read index request.
public struct ReadOutcome: Sendable, Hashable {
  /// The batch of reads.
  public var id: ReadID
  /// The index to apply before the batch is served; nil if leadership was lost or is unknown, in which case retry.
  public var index: LogIndex?

  /// Creates an outcome.
  public init(id: ReadID, index: LogIndex?) {
    self.id = id
    self.index = index
  }
}

/// A request for a snapshot chunk that the leader wants to send to a follower.
public struct SnapshotChunkRequest: Sendable, Hashable {
  /// The follower.
  public var to: NodeID
  /// The last entry covered by the snapshot, which is not always the newest one. See
  /// ``RaftNode/isSending(snapshotAt:)``.
  public var last: LogIndex
  /// The offset in bytes.
  public var offset: Int
  /// The maximum number of bytes to supply.
  public var limit: Int

  /// Creates a request.
  public init(to: NodeID, last: LogIndex, offset: Int, limit: Int) {
    self.to = to
    self.last = last
    self.offset = offset
    self.limit = limit
  }
}

/// What happened to a node, for traces, statistics and waiting callers.
public enum Event: Sendable, Hashable {
  /// The node's role changed.
  case roleChanged(Role, term: Term)
  /// The node learnt who leads the term.
  case leaderChanged(NodeID?, term: Term)
  /// A campaign began.
  case campaignStarted(Campaign, term: Term)
  /// Entries from `first` on were truncated because they conflict with the leader's log.
  case logTruncated(first: LogIndex)
  /// A configuration took effect.
  case configurationApplied(Configuration, at: LogIndex)
  /// A learner has caught up with the leader and may be promoted.
  case learnerCaughtUp(NodeID)
  /// A secretary has enlisted with this leader.
  case secretaryHired(NodeID)
  /// A secretary is retiring, and its followers were reassigned.
  case secretaryRetiring(NodeID)
  /// A secretary timed out or restarted, and its followers were reassigned.
  case secretaryLost(NodeID)
  /// Leadership transfer to the node was aborted.
  case transferAborted(NodeID)
  /// The leader started sending a snapshot to the follower.
  case snapshotStarted(NodeID, last: LogIndex)
  /// The node stopped permanently to protect committed data.
  case stopped(NodeFault)
  /// A snapshot replaced a prefix of the log.
  case snapshotInstalled(last: LogPosition)
}

/// Why a campaign began.
public enum Campaign: Sendable, Hashable {
  /// A campaign for pre-votes after an election timeout.
  case preVote
  /// A campaign for votes after an election timeout or a won pre-vote.
  case election
  /// A campaign that the leader asked for.
  case transfer
}

/// A node's role in its term.
public enum Role: Sendable, Hashable {
  case follower
  case preCandidate
  case candidate
  case leader
}
