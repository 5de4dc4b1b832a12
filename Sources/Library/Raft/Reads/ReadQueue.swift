/// A leader's ReadIndex requests in one term (Raft thesis, 6.4).
///
/// A read gets the commit index on arrival, and is confirmed by a round that started afterwards. Reads that arrive within
/// ``Settings/readBatchInterval`` share a round.
@usableFromInline
struct ReadQueue: Sendable {
  struct Read: Sendable {
    let id: ReadID
    /// The requester, which may be the leader itself.
    let from: NodeID
    fileprivate(set) var index: LogIndex
    fileprivate var round = Round.zero
  }

  /// Whether an entry of the term is committed. Until then, the commit index may lag what an earlier leader acknowledged.
  private(set) var isOpen: Bool
  /// When the next round for reads is due.
  @usableFromInline private(set) var deadline = Instant.distantFuture
  /// Oldest first. The first `assigned` have a round.
  private var reads = Queue<Read>()
  private var assigned = 0
  private var lastRound: Instant?

  init(isOpen: Bool = false) { self.isOpen = isOpen }

  var isEmpty: Bool { reads.isEmpty }
  var hasRoundInFlight: Bool { assigned > 0 }

  /// Whether an acknowledgement of this round may confirm a read.
  @inline(__always)
  func awaits(_ round: Round) -> Bool { assigned > 0 && reads[0].round <= round }

  @inline(__always)
  mutating func append(_ id: ReadID, from: NodeID, index: LogIndex) {
    reads.append(Read(id: id, from: from, index: index))
  }

  /// Records the first commit of the term, which gives the reads that arrived before it a valid index.
  mutating func open(at commit: LogIndex) {
    isOpen = true
    for offset in assigned..<reads.count { reads[offset].index = commit }
  }

  /// Sets ``deadline`` if a read needs a round.
  mutating func scheduleRound(interval: TimeSpan, at now: Instant) {
    guard isOpen, assigned < reads.count, deadline == .distantFuture else { return }
    deadline = max(now, lastRound.map { $0 + interval } ?? now)
  }

  /// Returns whether the leader is to start a round for reads now.
  @inline(__always)
  mutating func startsRound(at now: Instant) -> Bool {
    guard deadline <= now else { return false }
    (deadline, lastRound) = (.distantFuture, now)
    return true
  }

  /// Records the start of a round, which will confirm the reads that have none.
  mutating func recordRound(_ round: Round) {
    guard isOpen else { return }
    for offset in assigned..<reads.count { reads[offset].round = round }
    (assigned, deadline) = (reads.count, .distantFuture)
  }

  /// Removes the oldest read if a quorum's acknowledgement of this round confirms it.
  @inline(__always)
  mutating func removeRead(confirmedBy round: Round) -> Read? { awaits(round) ? removeFirst() : nil }

  mutating func removeFirst() -> Read? {
    guard !reads.isEmpty else { return nil }
    assigned = max(0, assigned - 1)
    return reads.removeFirst()
  }

  func violation(latest round: Round) -> String? {
    if assigned > reads.count || (assigned > 0 && !isOpen) { return "a round for a read without an index" }
    if assigned > 0, reads[assigned - 1].round > round { return "a read waits for a round that was never sent" }
    return isOpen && assigned < reads.count && deadline == .distantFuture ? "a read without a round or a timer" : nil
  }
}
