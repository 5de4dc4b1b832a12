/// Decides when a leader sends its next wave of appends, and how large the messages are.
@usableFromInline
struct WaveScheduler: Sendable {
  /// The first entry that was appended and is not yet written.
  private(set) var unwritten: LogIndex?
  /// Whether entries were appended since the last wave.
  private(set) var hasEntries = false
  /// Whether a wave is due even without entries, as for a new commit index.
  private(set) var isWanted = false
  /// Bytes appended in this term and not committed yet.
  private(set) var uncommittedBytes = 0
  /// When a deferred wave is sent.
  @usableFromInline private(set) var deadline = Instant.distantFuture
  /// The last slice of the log, shared by all followers that need the same entries.
  private(set) var slice = (entries: [Entry](), bytes: 0)
  private(set) var sliceKey = (first: LogIndex.zero, logEnd: LogIndex.zero)
  /// Until when the next wave may be deferred, see ``Settings/writeBatchInterval``.
  private var batchEnd = Instant.zero
  private var groupCommit = GroupCommit()
  private var messageSize = MessageSize()

  var isPending: Bool { hasEntries || isWanted }

  @inline(__always)
  func bytesPerMessage(_ settings: Settings) -> Int { min(settings.maximumBytesPerMessage, messageSize.limit) }

  /// Records entries that are being appended, and returns whether they start a batch.
  @inline(__always)
  mutating func recordEntries(from first: LogIndex, bytes: Int) -> Bool {
    (uncommittedBytes, hasEntries) = (uncommittedBytes + bytes, true)
    return exchange(&unwritten, with: unwritten ?? first) == nil
  }

  mutating func takeUnwritten() -> LogIndex? { unwritten.take() }

  mutating func request() { isWanted = true }

  /// Ends the wait of a commit index for entries to piggyback on.
  mutating func hurry(at now: Instant) { if isWanted { batchEnd = now } }

  mutating func recordHeartbeat(_ settings: Settings) { messageSize.update(settings) }

  /// Records that the commit index has advanced from `before`.
  @inline(__always)
  mutating func recordCommit(after before: LogIndex, _ state: ReplicationState) {
    let (first, commit, last) = (max(before.next, state.termStart), state.commitIndex, state.log.lastIndex)
    let bytes = commit == last ? uncommittedBytes : first <= commit ? state.log.cost(from: first, through: commit) : 0
    (uncommittedBytes, isWanted) = (uncommittedBytes - bytes, true)
    messageSize.committedBytes += bytes
    guard state.now < batchEnd else { return }
    let took = state.settings.writeBatchInterval - (batchEnd - state.now)
    groupCommit.recordCommit(
      of: commit - before, waiting: last - commit, logEnd: last, took: took, at: state.now, limit: batchEnd)
  }

  /// Returns whether the wave is to wait, until ``deadline``. It does if it has only a commit index, or less than a full message
  /// while entries are in flight or more are expected.
  @inline(__always)
  mutating func defers(unless isUrgent: Bool, _ state: ReplicationState) -> Bool {
    guard state.now < batchEnd, !isUrgent else { return false }
    var end = isWanted && !hasEntries ? batchEnd : nil
    if let first = unwritten, state.log.lastIndex.next - first < state.settings.maximumEntriesPerMessage,
      uncommittedBytes < state.settings.maximumBytesPerMessage
    {
      end =
        state.commitIndex < first.previous
        ? batchEnd : groupCommit.end(awaitingMoreThan: state.log.lastIndex, at: state.now)
    }
    deadline = end ?? deadline
    return end != nil
  }

  @inline(__always)
  mutating func recordWave(interval: TimeSpan, at now: Instant) {
    if hasEntries { batchEnd = now + interval }
    (deadline, hasEntries, isWanted) = (.distantFuture, false, false)
  }

  /// Makes ``slice`` the entries from `first` on.
  @inline(__always)
  mutating func cutSlice(from first: LogIndex, _ state: ReplicationState) {
    guard sliceKey != (first, state.log.lastIndex) else { return }
    slice = state.log.cut(
      from: first, maximumCount: state.settings.maximumEntriesPerMessage, maximumBytes: bytesPerMessage(state.settings))
    sliceKey = (first, state.log.lastIndex)
  }
}
