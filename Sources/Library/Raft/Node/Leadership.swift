/// The leader's state other than member progress, reset for each term that it leads.
@usableFromInline
struct Leadership: Sendable {
  /// The index of the no-op that began the term: entries from here on are of the current term.
  var termStart: LogIndex = .zero
  /// The round of the last wave. A wave is one broadcast of appends or heartbeats.
  var round: Round = .zero
  /// The first entry that was appended and is not yet written.
  var unwritten: LogIndex?
  /// Whether entries were appended since the last wave of append messages.
  var unsent = false
  /// Whether a new commit index must be sent to followers at the end of the turn.
  var commitToAnnounce = false
  /// Until when the next wave may be deferred, see ``Settings/writeBatchInterval``.
  var batchEnd: Instant = .zero
  var groupCommit = GroupCommit()
  /// How many incoming voters have a match above the commit index.
  var ahead = 0
  /// Bytes appended in this term and not committed yet.
  var uncommittedBytes = 0
  var messageSize = MessageSize()
  /// No configuration may be proposed before this index is applied.
  var pendingConfiguration: LogIndex = .zero
  @usableFromInline var transfer: Transfer?
  var automaticTransfers = TransferAttempts()
  /// Set once the leader has applied a configuration in which it does not vote.
  var departure: Departure?
  /// The end of the log in the last TimeoutNow, while that may still elect another node. It invalidates leases.
  var timeoutNowIndex: LogIndex?
  /// Nil until a read lease is requested.
  var grantor: LeaseGrantor?
  /// When the first read lease ends.
  @usableFromInline var readLeaseDeadline: Instant = .distantFuture

  @usableFromInline var heartbeatDeadline: Instant = .distantFuture
  @usableFromInline var quorumDeadline: Instant = .distantFuture
  @usableFromInline var readDeadline: Instant = .distantFuture
  /// The deadline for sending a deferred wave.
  @usableFromInline var waveDeadline: Instant = .distantFuture
  /// When commit progress is checked next; never unless a bound is set.
  @usableFromInline var stallDeadline: Instant = .distantFuture

  /// Reads waiting for a round, oldest first; those after the first `assignedReads` have no round yet.
  var reads = Queue<PendingRead>()
  var assignedReads = 0
  /// When the last round for reads alone started.
  var lastReadRound: Instant?
  var rounds = RoundTimes()

  @usableFromInline var thrift = Thrift()

  /// The members that are catching up.
  var catchUps: ContiguousArray<MemberCatchUp> = []
  /// The followers that made no progress with a snapshot that was delegated to them.
  var delegateOutliers = OutlierDetector()

  /// The enlisted secretaries.
  @usableFromInline var fleet = Fleet()

  /// The last slice of the log, shared by all followers that need the same entries.
  var slice: [Entry] = []
  var sliceBytes = 0
  var sliceFirst: LogIndex = .zero
  var sliceLogEnd: LogIndex = .zero

  @usableFromInline
  struct Transfer: Sendable {
    var target: NodeID
    @usableFromInline var deadline: Instant
    var wasTold = false
  }

  /// The state of a removed leader, which must make sure that the remaining members know of its removal.
  struct Departure: Sendable {
    /// The entry that removed the leader.
    var index: LogIndex
    /// Append messages of this round and later ones carry a commit index that covers it.
    var round: Round
    /// The slots of the members that have persisted the removal and a commit index that covers it.
    var informed: [Int] = []
  }

  struct PendingRead: Sendable {
    var id: ReadID
    /// The requester, which may be the leader itself.
    var from: NodeID
    var index: LogIndex
    /// The round that confirms it.
    var round: Round
  }

  @inlinable
  var nextDeadline: Instant {
    var earliest = min(heartbeatDeadline, quorumDeadline)
    if readDeadline < earliest { earliest = readDeadline }
    if waveDeadline < earliest { earliest = waveDeadline }
    if thrift.deadline < earliest { earliest = thrift.deadline }
    if readLeaseDeadline < earliest { earliest = readLeaseDeadline }
    if stallDeadline < earliest { earliest = stallDeadline }
    if fleet.deadline < earliest { earliest = fleet.deadline }
    if let transfer, transfer.deadline < earliest { earliest = transfer.deadline }
    return earliest
  }
}

/// The send times of recent rounds, from which leases are measured.
struct RoundTimes: Sendable {
  private static let capacity = 256
  private var rounds = ContiguousArray<UInt64>()
  private var times = ContiguousArray<Int64>()
  private var newest = -1

  /// Records a round, unless it follows the last one so closely that the records would cover less than `span`. Skipping a
  /// round only shortens a lease.
  mutating func recordRound(_ round: Round, at now: Instant, keeping span: TimeSpan) {
    if newest >= 0 && now.nanoseconds - times[newest] < span.nanoseconds / Int64(RoundTimes.capacity) { return }
    newest = (newest + 1) % RoundTimes.capacity
    if newest == rounds.count {
      rounds.append(round.rawValue)
      times.append(now.nanoseconds)
    } else {
      rounds[newest] = round.rawValue
      times[newest] = now.nanoseconds
    }
  }

  /// When the latest recorded round up to `round` was sent.
  func sent(atMost round: Round) -> Instant? {
    for back in 0..<rounds.count {
      let slot = (newest - back + RoundTimes.capacity) % RoundTimes.capacity
      guard slot < rounds.count else { return nil }
      if rounds[slot] <= round.rawValue { return Instant(nanoseconds: times[slot]) }
    }
    return nil
  }
}
