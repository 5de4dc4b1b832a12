/// A leader's state for deferring replication to members outside its last quorum; see ``Settings/thriftInterval``.
@usableFromInline
struct Thrift: Sendable {
  /// Thrift applies to the next wave of entries, and to the next round for reads, only if it starts before these times.
  var wavesEnd: Instant = .zero
  var roundsEnd: Instant = .zero
  /// The first entry deferred for some member; nil if neither entries nor a commit index are deferred.
  var firstOwed: LogIndex?

  /// When the deferred entries and commit index are sent at the latest.
  var owedDeadline: Instant = .distantFuture { didSet { updateDeadline() } }
  /// When they are sent early, unless the commit index has caught up by then.
  var commitDeadline: Instant = .distantFuture { didSet { updateDeadline() } }
  /// When a round is also sent to the remaining members, unless it is confirmed by then.
  var roundDeadline: Instant = .distantFuture { didSet { updateDeadline() } }
  /// The earliest of the three deadlines, cached because every turn reads it.
  @usableFromInline private(set) var deadline: Instant = .distantFuture

  private mutating func updateDeadline() { deadline = min(owedDeadline, commitDeadline, roundDeadline) }
}
