/// How much of the log a relay was sent. A secretary that feeds observers needs all of it, also what none of its followers does.
struct RelayStream: Sendable {
  private static var longestBackoff: TimeSpan { .seconds(30) }

  private(set) var sentThrough: LogIndex
  private var sentCommit = LogIndex.zero
  private var lastSent: Instant
  /// It is sent all entries after this index; nil while no observer wants a feed from it.
  private var feedStart: LogIndex?
  /// Until when retransmission is paused after a large resend, and the length of that backoff.
  private var snooze = Instant.zero
  private var backoff = TimeSpan.zero

  init(after last: LogIndex, at now: Instant) { (sentThrough, lastSent) = (last, now) }

  var feedsObservers: Bool { feedStart != nil }

  mutating func recordSent(through last: LogIndex, commit: LogIndex, at now: Instant) {
    (sentThrough, sentCommit, lastSent) = (max(sentThrough, last), commit, now)
  }

  /// Where the next batch for its observers begins; nil if they lack neither entries nor the commit index.
  @inline(__always)
  mutating func nextForObservers(_ state: ReplicationState) -> LogIndex? {
    guard feedsObservers, sentThrough < state.log.lastIndex || sentCommit < state.commitIndex else { return nil }
    // Observers get compacted entries from other sources.
    if state.log.term(at: sentThrough) == nil { sentThrough = state.log.lastIndex }
    return sentThrough.next
  }

  /// Records what a secretary holds for its observers, and returns whether the stream was rewound to that.
  ///
  /// If it lags too far, its feed restarts at the uncommitted entries. Observers get the rest from members, with flow control.
  /// While it `isDelivering` entries to members, what it lacks is still on its way, however long ago that was sent.
  mutating func record(_ held: Enlistment.Holdings?, isDelivering: Bool, _ state: ReplicationState) -> Bool {
    if held == nil { feedStart = nil }
    let isOverdue = !isDelivering && state.now >= max(lastSent + state.settings.heartbeatInterval, snooze)
    guard let held, feedStart == nil || isOverdue else { return false }
    let start = feedStart ?? state.commitIndex
    if held.term == state.term, held.end >= start, held.end > .zero {
      (feedStart, sentThrough, sentCommit) = (start, min(sentThrough, held.end), min(sentCommit, held.commit))
    } else {
      (feedStart, sentThrough, sentCommit) = (state.commitIndex, state.commitIndex, .zero)
    }
    // The first copy may only be queued, and a large one for each enlistment would keep the link full forever.
    if state.log.bytes(after: max(sentThrough, state.log.base.index), through: state.log.lastIndex) > MessageSize.least
    {
      let isRepeated = state.now < snooze + backoff
      backoff = isRepeated ? min(backoff * 2, Self.longestBackoff) : state.settings.timeouts.retransmission
      snooze = state.now + backoff
    }
    return true
  }
}
