/// Which of a node's writes are durable, and the promises that wait for them.
///
/// Every promise passes through one gate: it leaves when all writes issued before it are durable.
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

  /// What waits for the writes before it.
  enum Promise: Sendable {
    /// What followers say most often; it refers to nothing, and so is moved quickly.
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

  /// Takes the completion of every write up to `sequence`; a number that was never issued counts as the last one.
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

  /// The next promise that may leave now.
  mutating func release() -> Promise? {
    guard let first = gated.first, first.after <= completed else { return nil }
    return gated.removeFirst().promise
  }

  /// Entries from `first` on are no longer part of the log: completions of their writes say nothing.
  mutating func truncate(from first: LogIndex, forgetsPending: Bool = true) {
    let limit = first.previous
    durableIndex = min(durableIndex, limit)
    guard forgetsPending else { return }
    for offset in 0..<pending.count where pending[offset].lastIndex > limit { pending[offset].lastIndex = limit }
  }

  /// The host made a snapshot durable that stands for the whole log.
  mutating func reset(to snapshot: LogIndex) {
    for offset in 0..<pending.count { pending[offset].lastIndex = .zero }
    durableIndex = snapshot
    durableCommit = max(durableCommit, snapshot)
  }
}
