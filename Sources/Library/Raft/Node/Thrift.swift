/// What a leader keeps of the members that it leaves out, see ``Settings/thriftInterval``.
@usableFromInline
struct Thrift: Sendable {
  /// Until when the next wave of entries, and the next round for reads, follow closely enough on the last to be thrifty.
  var wavesEnd: Instant = .zero
  var roundsEnd: Instant = .zero
  /// The first entry deferred for some member; nil if neither entries nor a commit index are deferred.
  var firstOwed: LogIndex?

  /// When what is owed leaves at the latest.
  var owedDeadline: Instant = .distantFuture { didSet { updateDeadline() } }
  /// When it leaves unless a commit has come by then.
  var commitDeadline: Instant = .distantFuture { didSet { updateDeadline() } }
  /// When a round goes to the others, too, unless it is confirmed by then.
  var roundDeadline: Instant = .distantFuture { didSet { updateDeadline() } }
  /// The first of the three, which every turn asks for.
  @usableFromInline private(set) var deadline: Instant = .distantFuture

  private mutating func updateDeadline() { deadline = min(owedDeadline, commitDeadline, roundDeadline) }
}
