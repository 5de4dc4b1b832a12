import Raft
import RaftExperimentEngine
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation

/// Builds a critical path backwards in time from a trace.
///
/// Each step extends the path from the ``cursor`` to an earlier instant, and never past the ``floor``. So steps neither overlap nor
/// leave gaps, and a cause that began before its effect had to wait for it counts only from then on.
struct CriticalPath {
  typealias Party = TracedMessage.Party

  struct Step {
    var start: Instant
    var end: Instant
    var part: DelayPart
    var location: Party
    var detail: String
    var isInFlight = false
    /// Nil if the part is its own cause.
    var cause: RootCause?
  }

  /// A span that explains any wait within it.
  struct Disruption {
    var start: Instant
    var end = Instant.distantFuture
    var part: DelayPart
    var detail: String
    var cause: RootCause?
    /// The leader whose loss it followed.
    var oldLeader: NodeID?

    var rootCause: RootCause { cause ?? RootCause(part, "the group had been without a leader") }
  }

  let obstacles: Obstacles
  var trace: SimulationTrace { obstacles.trace }
  var names: ReplayNames { obstacles.names }
  /// Latest first.
  var steps: [Step] = []
  /// The same for the time in the client's queue: what the operations ahead were waiting for.
  var stepsAhead: [Step] = []
  /// The messages on the path.
  var messages: Set<Int> = []
  private(set) var cursor: Instant
  var floor: Instant
  /// The part that propagation delay counts toward.
  var phase = DelayPart.network
  /// The node whose wait in that phase is being explained.
  private var waiter: NodeID?
  var group = GroupID.first
  /// The spans in which the group had no working leader.
  var leaderless: [Disruption] = []
  /// The number of messages in the current causal chain.
  var depth = 0

  init(_ obstacles: Obstacles, from start: Instant, to end: Instant) {
    (self.obstacles, floor, cursor) = (obstacles, start, end)
  }

  /// Diagnoses the time from `since` to the cursor.
  func diagnosis(since: Instant) -> WaitDiagnosis {
    WaitDiagnosis(obstacles: obstacles, group: group, span: TraceSpan(max(since, floor), cursor))
  }

  func name(_ party: Party) -> String { names.name(of: party, at: cursor) }

  // MARK: Steps

  /// Attributes the time from `since` to the cursor, except what falls into `disruptions`, the first of which wins.
  mutating func add(
    _ part: DelayPart, since: Instant, at location: Party, _ detail: String, unless disruptions: [Disruption] = [],
    isInFlight: Bool = false, cause: RootCause? = nil
  ) {
    let start = max(since, floor)
    while cursor > start {
      var step = Step(
        start: start, end: cursor, part: part, location: location, detail: detail, isInFlight: isInFlight, cause: cause)
      if let found = disruptions.first(where: { $0.start < cursor && cursor <= $0.end }) {
        (step.start, step.part, step.detail) = (max(start, found.start), found.part, found.detail)
        step.cause = found.cause
      } else if let end = disruptions.map(\.end).filter({ $0 < cursor }).max() {
        step.start = max(start, end)
      }
      if let last = steps.last, (last.part, last.location, last.detail) == (step.part, step.location, step.detail),
        last.cause?.reason == step.cause?.reason
      {
        steps[steps.count - 1].start = step.start
      } else {
        steps.append(step)
      }
      cursor = step.start
    }
  }

  /// Attributes a wait at a node for other nodes. Without a `cause`, it is diagnosed from what the waiter depends on.
  mutating func wait(_ part: DelayPart, since: Instant, at node: Party, _ detail: String, cause: RootCause? = nil) {
    let cause = cause ?? causeOfWait(since: since) ?? election(since: max(since, floor))?.rootCause
    add(part, since: since, at: node, detail, unless: pauses(of: node) + leaderless, cause: cause)
  }

  func causeOfWait(since: Instant) -> RootCause? { waiter.flatMap { diagnosis(since: since).cause(of: phase, at: $0) } }

  /// The last time without a leader between `since` and the cursor.
  func election(since: Instant) -> Disruption? { leaderless.last { $0.start < cursor && since < $0.end } }

  /// Calls `findCauses` to explain a wait at a node that began at `since`. Unexplained time is attributed to the node.
  mutating func explainWait(
    _ phase: DelayPart, since: Instant, at node: Party, _ detail: String,
    findCauses: (inout CriticalPath) -> Void = { _ in }
  ) {
    let outer = (floor, self.phase, waiter)
    (floor, self.phase) = (max(floor, since), phase)
    if case .node(let id) = node {
      waiter = id
      // Check for catch-up first: the many round trips and fsyncs that drain a backlog would hide it as the cause.
      if obstacles.turn(of: id, at: floor)?.backlog ?? 0 > 0,
        let cause = diagnosis(since: floor).cause(of: phase, at: id),
        cause.kind == .catchUp
      {
        wait(phase, since: floor, at: node, detail, cause: cause)
      }
    }
    if cursor > floor { findCauses(&self) }
    wait(phase, since: floor, at: node, detail)
    (floor, self.phase, waiter) = outer
  }

  /// Attributes the time from the turn that sent a message to the turn that received it, or as far as the message got.
  mutating func addTransit(of id: Int) {
    let message = trace.messages[id]
    let (kind, end) = (message.name, cursor)
    let route = "\(kind) to \(name(message.to))"
    if let arrived = message.arrived {
      add(.cpu, since: arrived, at: message.to, "\(kind) is queued and processed", unless: pauses(of: message.to))
    }
    if let left = message.left {
      if message.wasQueued {
        add(
          .linkQueue, since: left + message.propagation, at: message.from, "\(route) is delayed", isInFlight: true,
          cause: obstacles.causeOnLink(message))
      } else if cursor > left + message.propagation + Obstacles.shortest,
        let cause = obstacles.causeOfSlowRoundTrip(message)
      {
        add(phase, since: left + message.propagation, at: message.from, route, isInFlight: true, cause: cause)
      }
      if let (extra, cause) = obstacles.addedDelay(of: message) {
        add(phase, since: left + (message.propagation - extra), at: message.from, route, isInFlight: true, cause: cause)
      }
      add(phase, since: left, at: message.from, route, isInFlight: true)
    }
    let nic = obstacles.causeAtNIC(message)
    if let leaving = message.leaving {
      add(.nicQueue, since: leaving, at: message.from, "\(route): \(message.bytes) bytes are transmitted", cause: nic)
    }
    add(.nicQueue, since: message.ready, at: message.from, "\(route) waits for the NIC", cause: nic)
    add(.cpu, since: message.sent, at: message.from, "\(kind) is prepared")
    if cursor < end { messages.insert(id) }
  }

  /// Attributes the time from `since` to a turn that a durable write made possible.
  mutating func addSync(before turn: SimulationTrace.Turn, since: Instant) {
    guard let sync = turn.sync else { return }
    let node = Party.node(turn.node)
    add(.cpu, since: max(since, sync.end), at: node, "fsync completion is processed", unless: pauses(of: node))
    add(.fsync, since: max(since, sync.start), at: node, "fsync")
    add(.fsync, since: since, at: node, "waits for the disk to start the next fsync")
  }

  // MARK: Disruptions

  private func pauses(of party: Party) -> [Disruption] {
    trace.pauses.filter { party == .node($0.node) }.map {
      Disruption(start: $0.start, end: $0.end, part: .pause, detail: "the process is paused")
    }
  }

  /// The last time before the cursor that a node went down, and whether its provider revoked it.
  func loss(of party: Party) -> Disruption? {
    guard let crash = trace.crashes.last(where: { party == .node($0.node) && $0.at < cursor }) else { return nil }
    let cause = obstacles.cause(of: crash)
    return Disruption(
      start: crash.at, part: cause.kind == .regionOutage ? .crash : cause.kind,
      detail: names.name(of: party, at: crash.at), cause: cause)
  }

  /// The spans in which the group had no leader that reached a quorum.
  func leaderlessSpans() -> [Disruption] {
    var spans = [Disruption(start: .zero, part: .election, detail: "the group has no leader yet")]
    var loss = LeaderLoss.crash
    for entry in trace.leadership where entry.group == group {
      let last = spans.count - 1
      switch entry.change {
      case .lost(let node, let why, let at):
        loss = why
        spans.append(
          Disruption(
            start: at, part: .election, detail: "the group has no leader", cause: cause(of: why, leader: node, at: at),
            oldLeader: node))
      case .elected(_, _, let at): spans[last].end = min(spans[last].end, at)
      case .resumed(_, let at):
        // The same leader continues, so there was no election.
        let part: DelayPart =
          switch loss {
          case .pause: .pause
          case .partition: .partition
          case .stop: .stop
          case .revocation: .revocation
          default: .crash
          }
        spans[last] = Disruption(
          start: spans[last].start, end: at, part: part, detail: "the leader cannot commit", cause: spans[last].cause)
      }
    }
    return spans
  }

  /// Why a leader was lost. The node that failed may also be a follower that its quorum needed.
  private func cause(of loss: LeaderLoss, leader: NodeID, at time: Instant) -> RootCause {
    let name = obstacles.name(leader, at: time)
    switch loss {
    case .crash, .stop, .revocation:
      let crashes = trace.crashes.filter { $0.at == time }
      return obstacles.causeOfLostMajority(of: leader, at: time)
        ?? (crashes.first { $0.node == leader } ?? crashes.last).map(obstacles.cause)
        ?? RootCause(.crash, "\(name) lost its quorum")
    case .pause:
      let paused = trace.pauses.filter { $0.start == time }.map(\.node)
      return RootCause(
        .pause, "\(obstacles.name(paused.contains(leader) ? leader : paused.last ?? leader, at: time)) was paused")
    case .partition: return RootCause(.partition, "a partition cut \(name) off from its quorum")
    case .transfer where time >= trace.start && obstacles.turn(of: leader, at: time)?.isDiskFull == true:
      return RootCause(.diskFull, "the disk of \(name) was full")
    case .transfer where names.hasNotice(leader, at: time):
      return RootCause(.revocation, "\(name) transferred leadership after its revocation notice")
    case .transfer: return RootCause(.transfer, "\(name) transferred leadership")
    case .removal: return RootCause(.election, "\(name) was removed from the group")
    case .stepDown:
      let before = WaitDiagnosis(obstacles: obstacles, group: group, span: TraceSpan(time - Obstacles.aftermath, time))
      // Like a read index, leadership depends on heartbeats, which wait for no disk.
      return before.cause(of: .readIndex, at: leader) ?? RootCause(.election, "\(name) stepped down")
    }
  }
}
