/// Measures how long a leader's entries queue on their way to a commit quorum.
///
/// Heartbeats overtake entries in every queue, and take the same path. So if a voter has answered a heartbeat but not yet acknowledged
/// an earlier append, that append has queued for at least the time between the two, however long the path is.
struct ReplicationDelay: Sendable {
  /// The end of the log when a round was sent.
  private struct Mark: Sendable {
    var time: Instant
    var round: Round
    var last: LogIndex
  }

  /// What a member's last heartbeat response showed.
  private struct Answer: MemberState {
    var received = LogIndex.zero
    var queueing = TimeSpan.zero
    var diskDelay = TimeSpan.zero
  }

  private static var resolution: TimeSpan { .milliseconds(1) }
  private static var longest: TimeSpan { .seconds(16) }

  private var marks = Queue<Mark>()
  private var nextMark = Instant(nanoseconds: .min)
  private var answers = SlotMap<Answer>()

  @inline(__always)
  mutating func recordRound(_ round: Round, through last: LogIndex, at now: Instant) {
    guard now >= nextMark else { return }
    nextMark = now + Self.resolution
    marks.append(Mark(time: now, round: round, last: last))
  }

  mutating func record(_ response: HeartbeatResponse, from slot: Int, _ progress: borrowing Progress) {
    var answer = Answer(received: max(progress.match, response.received), diskDelay: response.diskDelay)
    defer { answers[slot] = answer }
    guard let sent = progress.inflights.sendTime(after: answer.received) else { return }
    let answered = marks.prefixLength { $0.round <= response.round }
    if answered > 0 { answer.queueing = max(.zero, marks[answered - 1].time - sent) }
    // Entries that wait for the window to open make the next message larger. They queue only if a whole window has left them behind.
    let unsent = marks.prefixLength { $0.last < progress.next }
    if unsent < marks.count { answer.queueing = answer.queueing + max(.zero, sent - marks[unsent].time) }
  }

  /// Forgets the rounds whose entries all live voters have. Call it with each periodic heartbeat.
  mutating func prune(_ state: ReplicationState) {
    var least = state.log.lastIndex
    for slot in state.peers where state.progress[slot].votes && state.isAnswering(slot) {
      least = min(least, answers[slot].received)
    }
    while let mark = marks.first, mark.last <= least || state.now - mark.time > Self.longest { _ = marks.removeFirst() }
  }

  /// The delay of the commit quorum that has the least; zero without one, since an outage is no overload.
  ///
  /// `route` gives the delay in the host's connection that carries a voter's entries, and how much longer a relay makes their path.
  func ofQuorum(_ state: ReplicationState, route: (_ slot: Int) -> (queueing: TimeSpan, detour: TimeSpan)) -> TimeSpan {
    func delay(of slot: Int) -> TimeSpan {
      guard slot != state.id.slot else { return state.host.diskDelay }
      let (queueing, detour) = route(slot)
      return max(queueing, answers[slot].queueing - detour, answers[slot].diskDelay)
    }
    let inverse = state.quorum.reached(.commit) { slot in
      slot == state.id.slot || state.isAnswering(slot) ? ~UInt64(delay(of: slot).nanoseconds) : 0
    }
    return inverse == 0 ? .zero : TimeSpan(nanoseconds: Int64(~inverse))
  }
}

extension RaftNode {
  /// How long the node's writes wait for others on its disk, as its host measures that.
  package var diskDelay: TimeSpan {
    get { state.host.diskDelay }
    set { state.host.diskDelay = newValue }
  }

  /// How long a leader's entries queue before a quorum has them. `sendDelay` is the wait in the host's connection to a node.
  package mutating func replicationDelay(sendDelay: (NodeID) -> TimeSpan) -> TimeSpan {
    guard role == .leader else { return .zero }
    return leadership.delay.ofQuorum(state) { slot in
      guard let place = relay(of: slot) else { return (sendDelay(NodeID(slot: slot)), .zero) }
      let (relay, detour) = leadership.router.firstHop(through: place, to: slot, state)
      return (sendDelay(relay), detour)
    }
  }
}
