/// The leader's state other than member progress, reset for each term that it leads.
@usableFromInline
struct Leadership: Sendable {
  /// No configuration may be proposed before this index is applied.
  var pendingConfiguration: LogIndex = .zero
  /// Set once the leader has applied a configuration in which it does not vote.
  var departure: Departure?
  /// The first phase of a leadership transfer. ``ReplicationState/transfer`` is the second.
  var transferCheck: TransferCheck?
  /// For the last change that would have taken the leader's vote.
  var removalCheck: RemovalCheck?
  /// Whether writes are rejected, because a witness can keep no more of those that only one full voter has.
  var isWitnessFull = false
  /// Nil until a read lease is requested.
  var grantor: LeaseGrantor?
  /// When the first read lease ends.
  @usableFromInline var readLeaseDeadline: Instant = .distantFuture

  @usableFromInline var heartbeatDeadline: Instant = .distantFuture
  @usableFromInline var quorumDeadline: Instant = .distantFuture
  /// When commit progress is checked next; never unless a bound is set.
  @usableFromInline var stallDeadline: Instant = .distantFuture

  @usableFromInline var waves = WaveScheduler()
  @usableFromInline var router = Router()
  var catchUps = CatchUpScheduler()
  @usableFromInline var reads = ReadQueue()
  var lease = LeaderLease()
  @usableFromInline var thrift = Thrift()
  var succession = Succession()
  var delay = ReplicationDelay()

  /// The state of a removed leader, which must make sure that the remaining members know of its removal.
  struct Departure: Sendable {
    /// The entry that removed the leader.
    var index: LogIndex
    /// Append messages of this round and later ones carry a commit index that covers it.
    var round: Round
    /// The slots of the members that have persisted the removal and a commit index that covers it.
    var informed: [Int] = []
  }

  @inlinable
  var nextDeadline: Instant {
    min(
      min(min(heartbeatDeadline, quorumDeadline), min(stallDeadline, readLeaseDeadline)),
      min(min(waves.deadline, reads.deadline), min(thrift.deadline, router.deadline)))
  }
}
