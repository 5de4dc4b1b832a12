import Raft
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
  }

  /// A span that explains any wait within it.
  struct Disruption {
    var start: Instant
    var end = Instant.distantFuture
    var part: DelayPart
    var detail: String
    /// The leader whose loss it followed.
    var oldLeader: NodeID?
  }

  let trace: SimulationTrace
  let names: ReplayNames
  /// Latest first.
  private(set) var steps: [Step] = []
  /// The same for the time in the client's queue: what the operations ahead were waiting for.
  var stepsAhead: [Step] = []
  /// The messages on the path.
  var messages: Set<Int> = []
  private(set) var cursor: Instant
  var floor: Instant
  /// The part that propagation delay counts toward.
  var phase = DelayPart.network
  /// The spans in which the group had no working leader.
  var leaderless: [Disruption] = []
  /// How many messages the present chain of causes has.
  var depth = 0

  init(_ trace: SimulationTrace, names: ReplayNames, from start: Instant, to end: Instant) {
    (self.trace, self.names, floor, cursor) = (trace, names, start, end)
  }

  func name(_ party: Party) -> String { names.name(of: party, at: cursor) }

  // MARK: Steps

  /// Attributes the time from `since` to the cursor, except what falls into `disruptions`, the first of which wins.
  mutating func add(
    _ part: DelayPart, since: Instant, at location: Party, _ detail: String, unless disruptions: [Disruption] = [],
    isInFlight: Bool = false
  ) {
    let start = max(since, floor)
    while cursor > start {
      var step = Step(start: start, end: cursor, part: part, location: location, detail: detail, isInFlight: isInFlight)
      if let found = disruptions.first(where: { $0.start < cursor && cursor <= $0.end }) {
        (step.start, step.part, step.detail) = (max(start, found.start), found.part, found.detail)
      } else if let end = disruptions.map(\.end).filter({ $0 < cursor }).max() {
        step.start = max(start, end)
      }
      if let last = steps.last, (last.part, last.location, last.detail) == (step.part, step.location, step.detail) {
        steps[steps.count - 1].start = step.start
      } else {
        steps.append(step)
      }
      cursor = step.start
    }
  }

  /// Attributes a wait at a node for other nodes.
  mutating func wait(_ part: DelayPart, since: Instant, at node: Party, _ detail: String) {
    add(part, since: since, at: node, detail, unless: pauses(of: node) + leaderless)
  }

  /// Has `findCauses` explain a wait at a node that began at `since`. What it leaves open was spent there.
  mutating func explainWait(
    _ phase: DelayPart, since: Instant, at node: Party, _ detail: String, findCauses: (inout CriticalPath) -> Void
  ) {
    let outer = (floor, self.phase)
    (floor, self.phase) = (max(floor, since), phase)
    if cursor > floor { findCauses(&self) }
    wait(phase, since: floor, at: node, detail)
    (floor, self.phase) = outer
  }

  /// Attributes the time from the turn that sent a message to the turn that received it, as far as it came.
  mutating func addTransit(of id: Int) {
    let message = trace.messages[id]
    let (kind, end) = (message.kind.rawValue, cursor)
    let route = "\(kind) to \(name(message.to))"
    if let arrived = message.arrived {
      add(.cpu, since: arrived, at: message.to, "\(kind) is queued and processed", unless: pauses(of: message.to))
    }
    if let left = message.left {
      if message.wasQueued {
        let detail = "\(route): link queue, congestion window or retransmission"
        add(.linkQueue, since: left + message.propagation, at: message.from, detail, isInFlight: true)
      }
      add(phase, since: left, at: message.from, route, isInFlight: true)
    }
    if let leaving = message.leaving {
      add(.nicQueue, since: leaving, at: message.from, "\(route): \(message.bytes) bytes are transmitted")
    }
    add(.nicQueue, since: message.ready, at: message.from, "\(route) waits for the NIC")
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
    let (name, isRevoked) = names.loss(of: crash.node, at: crash.at)
    return Disruption(
      start: crash.at, part: isRevoked ? .revocation : .crash,
      detail: "\(name), which \(isRevoked ? "was revoked" : "went down")")
  }

  /// The spans in which a group had no leader that reached a quorum.
  func leaderlessSpans(of group: GroupID) -> [Disruption] {
    var spans = [Disruption(start: .zero, part: .election, detail: "the group has no leader yet")]
    var cause = LeaderLoss.crash
    for entry in trace.leadership where entry.group == group {
      let last = spans.count - 1
      switch entry.change {
      case .lost(let node, let why, let at):
        cause = why
        let detail = "no leader since \(names.name(of: .node(node), at: at)) was lost (\(why))"
        spans.append(Disruption(start: at, part: .election, detail: detail, oldLeader: node))
      case .elected(_, _, let at): spans[last].end = min(spans[last].end, at)
      case .resumed(_, let at):
        // The same leader goes on, so there was no election.
        let part: DelayPart = cause == .pause ? .pause : cause == .partition ? .partition : .crash
        spans[last] = Disruption(start: spans[last].start, end: at, part: part, detail: "the leader has no quorum")
      }
    }
    return spans
  }
}
