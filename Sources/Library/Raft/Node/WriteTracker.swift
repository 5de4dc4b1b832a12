/// Tracks which of a node's writes are durable, and holds the promises (such as votes and acks) that depend on them.
///
/// Every promise is withheld until all writes issued before it are durable.
@usableFromInline
struct WriteTracker: Sendable {
  /// The last write issued.
  private(set) var issued = WriteSequence(0)
  /// The last write known to be durable.
  private(set) var completed = WriteSequence(0)
  /// The last index that is durable and still part of the log.
  @usableFromInline private(set) var durableIndex: LogIndex
  /// The highest commit index that is durable.
  @usableFromInline private(set) var durableCommit: LogIndex
  /// The later of the last completion and the issue time of the oldest write in flight.
  private(set) var lastProgress = Instant.zero
  /// How long the last write took, and the one before it.
  private(set) var lastWriteTime = TimeSpan.zero
  private(set) var previousWriteTime = TimeSpan.zero
  /// Whether term, vote or commit changed since the last write.
  var isHardStateDirty = false

  private var pending = Queue<Pending>()
  private var gated = Queue<Gated>()

  private struct Pending: Sendable {
    var sequence: WriteSequence
    var lastIndex: LogIndex
    var commit: LogIndex
  }

  /// A message or action that waits for earlier writes to become durable.
  enum Promise: Sendable {
    /// The most frequent follower message. It holds no references, so it is cheap to move.
    case accepted(AppendAccepted, to: NodeID, via: NodeID?)
    indirect case send(Envelope)
    /// The candidate's vote for itself in this term.
    case ownVote(Term)
  }

  private struct Gated: Sendable {
    var after: WriteSequence
    var promise: Promise
  }

  init(durableIndex: LogIndex, durableCommit: LogIndex) {
    self.durableIndex = durableIndex
    self.durableCommit = durableCommit
  }

  /// How long each of the last two writes took at least. One slow fsync is no reason for an election.
  var sustainedWriteTime: TimeSpan { min(lastWriteTime, previousWriteTime) }

  /// Whether no write is in flight.
  var isSettled: Bool { completed == issued }

  @inline(__always)
  mutating func issue(lastIndex: LogIndex, commit: LogIndex, at now: Instant) -> WriteSequence {
    if isSettled { lastProgress = now }
    issued = WriteSequence(issued.rawValue + 1)
    pending.append(Pending(sequence: issued, lastIndex: lastIndex, commit: commit))
    return issued
  }

  mutating func gate(_ promise: consuming Promise) { gated.append(Gated(after: issued, promise: promise)) }

  /// Records the completion of all writes up to `sequence`, which is clamped to the last write issued.
  @inline(__always)
  mutating func complete(through sequence: WriteSequence, at now: Instant) {
    let sequence = min(sequence, issued)
    guard sequence > completed else { return }
    completed = sequence
    previousWriteTime = lastWriteTime
    lastWriteTime = now - lastProgress
    lastProgress = now
    while let first = pending.first, first.sequence <= sequence {
      _ = pending.removeFirst()
      durableIndex = max(durableIndex, first.lastIndex)
      durableCommit = max(durableCommit, first.commit)
    }
  }

  /// Dequeues the next promise whose writes are durable.
  mutating func release() -> Promise? {
    guard let first = gated.first, first.after <= completed else { return nil }
    return gated.removeFirst().promise
  }

  /// Records that the log was truncated from `first`, so that pending writes of those entries no longer advance the
  /// durable index.
  mutating func truncate(from first: LogIndex, forgetsPending: Bool = true) {
    let limit = first.previous
    durableIndex = min(durableIndex, limit)
    guard forgetsPending else { return }
    for offset in 0..<pending.count where pending[offset].lastIndex > limit { pending[offset].lastIndex = limit }
  }

  /// Records that the host made a snapshot durable that replaces the whole log.
  mutating func reset(to snapshot: LogIndex) {
    for offset in 0..<pending.count { pending[offset].lastIndex = .zero }
    durableIndex = snapshot
    durableCommit = max(durableCommit, snapshot)
  }
}
