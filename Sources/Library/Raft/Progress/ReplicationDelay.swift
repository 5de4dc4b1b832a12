/// Measures how long a leader's entries queue on their way to a commit quorum.
///
/// Heartbeats overtake entries in every queue, and take the same path. So if a voter has answered a heartbeat but not yet acknowledged
/// an earlier entry, that entry has queued for at least the time between the two, however long the path is.
struct ReplicationDelay: Sendable {
  /// The end of the log when a round was sent.
  private struct Mark: Sendable {
    var time: Instant
    var round: Round
    var last: LogIndex
  }

  /// What a member had when it last answered a heartbeat.
  private struct Answer: MemberState {
    var round = Round.zero
    var received = LogIndex.zero
    var diskDelay = TimeSpan.zero
  }

  private static var resolution: TimeSpan { .milliseconds(2) }
  private static var longest: TimeSpan { .seconds(16) }

  var holdsBackEntries = false
  private var marks = Queue<Mark>()
  private var nextMark = Instant(nanoseconds: .min)
  private var answers = SlotMap<Answer>()

  @inline(__always)
  mutating func recordRound(_ round: Round, through last: LogIndex, at now: Instant) {
    guard now >= nextMark else { return }
    nextMark = now + Self.resolution
    marks.append(Mark(time: now, round: round, last: last))
  }

  @inline(__always)
  mutating func record(_ response: HeartbeatResponse, from slot: Int, match: LogIndex) {
    answers[slot] = Answer(
      round: response.round, received: max(match, response.received), diskDelay: response.diskDelay)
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
      return max(queueing, overtaking(answers[slot]) - detour, answers[slot].diskDelay)
    }
    let inverse = state.quorum.reached(.commit) { slot in
      slot == state.id.slot || state.isAnswering(slot) ? ~UInt64(delay(of: slot).nanoseconds) : 0
    }
    return inverse == 0 ? .zero : TimeSpan(nanoseconds: Int64(~inverse))
  }

  private func overtaking(_ answer: Answer) -> TimeSpan {
    let missing = marks.prefixLength { $0.last <= answer.received }
    guard missing < marks.count, marks[missing].round <= answer.round else { return .zero }
    return marks[marks.prefixLength { $0.round <= answer.round } - 1].time - marks[missing].time
  }
}

extension RaftNode {
  /// How long the node's writes wait for others on its disk, as its host measures that.
  package var diskDelay: TimeSpan {
    get { state.host.diskDelay }
    set { state.host.diskDelay = newValue }
  }

  /// Whether a leader holds entries back because of ``measureReplication(holdingBackAbove:sendDelay:)``.
  package var holdsBackEntries: Bool { leadership.delay.holdsBackEntries }

  /// Returns how long a leader's entries queue before a quorum has them. `sendDelay` is the wait in the host's connection to a node.
  ///
  /// A connection that queues for longer than that and than `threshold` gets no more entries for now. They would not commit any
  /// sooner, and in the network they would delay heartbeats and clients, whereas in the log they wait for free.
  package mutating func measureReplication(holdingBackAbove threshold: TimeSpan?, sendDelay: (NodeID) -> TimeSpan)
    -> TimeSpan
  {
    guard role == .leader else { return .zero }
    let delay = leadership.delay.ofQuorum(state) { firstHop(to: $0, sendDelay: sendDelay) }
    guard let threshold else { return delay }
    var holdsBack = false
    for slot in peers {
      let isCongested =
        firstHop(to: slot, sendDelay: sendDelay).queueing > max(delay, threshold) && state.transfer?.target.slot != slot
      let most = settings.maximumInflightBytes
      if state.progress[slot].inflights.recordCongestion(isCongested, upTo: most) { holdsBack = true }
    }
    leadership.delay.holdsBackEntries = holdsBack
    return delay
  }

  private func firstHop(to slot: Int, sendDelay: (NodeID) -> TimeSpan) -> (queueing: TimeSpan, detour: TimeSpan) {
    guard let place = relay(of: slot) else { return (sendDelay(NodeID(slot: slot)), .zero) }
    let (relay, detour) = leadership.router.firstHop(through: place, to: slot, state)
    return (sendDelay(relay), detour)
  }
}
