import Raft
import RaftKeyValue
import RaftSimulation
import RaftWorkload

/// The timeline of one run, with one line per event.
///
/// Each line has the virtual time, every node's state and what happened. A state is a letter and the node's term and
/// commit index.
package struct ClusterLog: Sendable, Hashable {
  /// A line of the log.
  package struct Line: Sendable, Hashable {
    /// When, in virtual time.
    package var at: Instant
    /// The state of each node at that time, by slot.
    package var states: [String]
    /// What happened.
    package var text: String
  }

  /// The lines, in order.
  package private(set) var lines: [Line] = []

  /// What the letters mean.
  package static let legend =
    "L leader  C candidate  P pre-candidate  F follower  z paused  x down  ! failed permanently; term.commit index"

  mutating func append(_ line: Line) { lines.append(line) }

  mutating func log(_ text: String, _ simulation: borrowing Simulation) {
    lines.append(Line(at: simulation.now, states: ClusterLog.states(simulation), text: text))
  }

  mutating func log(_ event: NodeEvent, _ simulation: borrowing Simulation) {
    guard let text = event.event.words else { return }
    log("\(event.node) \(text)", simulation)
  }

  mutating func log(_ fault: PlannedFault, _ deed: String?, _ simulation: borrowing Simulation) {
    guard let deed else { return }
    log("#\(fault.number) \(fault.kind.rawValue): \(deed)", simulation)
  }

  mutating func log(start node: NodeID, _ started: Bool, _ simulation: borrowing Simulation) {
    let why = started ? "" : ": \(simulation.failure(node).map { "\($0)" } ?? "refused")"
    log(started ? "\(node) starts again" : "\(node) may not start\(why)", simulation)
  }

  mutating func log(_ record: CommandRecord) {
    // The state columns stay empty: an operation ends at a client.
    lines.append(Line(at: record.ended, states: [], text: record.words))
  }

  private static func states(_ simulation: borrowing Simulation) -> [String] {
    (0..<simulation.machineCount).map { slot in
      let node = NodeID(UInt32(slot))
      let letter: String
      switch simulation.status(node) {
      case .paused: letter = "z"
      case .down: return "x"
      case .failed: return "!"
      case .running: letter = simulation.role(of: node).letter
      }
      return "\(letter) \(simulation.term(of: node)).\(simulation.commitIndex(of: node))"
    }
  }
}

extension Role {
  /// The role's letter in ``ClusterLog/legend``.
  var letter: String {
    switch self {
    case .leader: "L"
    case .candidate: "C"
    case .preCandidate: "P"
    case .follower: "F"
    }
  }
}

extension Event {
  /// A description of the event; nil if the state columns already show it.
  var words: String? {
    switch self {
    case .roleChanged(.leader, let term): "leads term \(term)"
    case .roleChanged(.follower, let term): "follows in term \(term)"
    case .roleChanged, .leaderChanged: nil
    case .campaignStarted(.preVote, let term): "asks whether it would win term \(term)"
    case .campaignStarted(.election, let term): "campaigns in term \(term)"
    case .campaignStarted(.transfer, let term): "campaigns in term \(term), as it was told to"
    case .logTruncated(let first): "cuts its log before \(first)"
    case .configurationApplied(let configuration, let index): "applies \(configuration.words) at \(index)"
    case .learnerCaughtUp(let node): "sees that \(node) has caught up"
    case .secretaryHired(let node): "hires secretary \(node)"
    case .secretaryRetiring(let node): "hears that secretary \(node) is to leave"
    case .secretaryLost(let node): "does without secretary \(node)"
    case .transferAborted(let node): "gives up the transfer to \(node)"
    case .snapshotStarted(let node, let last): "gives \(node) a snapshot up to \(last)"
    case .snapshotInstalled(let last): "installed a snapshot up to \(last)"
    case .stopped(let fault): "stops permanently: \(fault)"
    }
  }
}

extension Configuration {
  fileprivate var words: String {
    func list(_ nodes: [NodeID]) -> String { nodes.map(\.description).joined(separator: " ") }
    var text = "voters " + list(voters)
    if isJoint { text += " and " + list(outgoing) + (leavesAutomatically ? ", to be left" : ", until told") }
    if !learners.isEmpty { text += ", learners " + list(learners) }
    if !learnersNext.isEmpty { text += ", next learners " + list(learnersNext) }
    if !witnesses.isEmpty { text += ", witnesses " + list(witnesses) }
    if commitQuorum != outgoingCommitQuorum, isJoint { text += ", outgoing commit quorum \(outgoingCommitQuorum)" }
    if commitQuorum != .majority { text += ", commit quorum \(commitQuorum)" }
    return text
  }
}

extension CommandRecord {
  fileprivate var words: String {
    func text(_ value: Value?) -> String { value.map { "\"\(String(decoding: $0, as: UTF8.self))\"" } ?? "nothing" }
    func key(_ key: Key) -> String { key.description }
    let what =
      switch operation {
      case .get(let name): "get \(key(name))"
      case .put(let name, let value): "put \(key(name)) \(text(value))"
      case .delete(let name): "delete \(key(name))"
      case .compareAndSwap(let name, let expected, let new): "swap \(key(name)) \(text(expected)) for \(text(new))"
      case .increment(let name, let amount): "add \(amount) to \(key(name))"
      case .append(let name, let value): "append \(text(value)) to \(key(name))"
      case .exchange(let name, let value, let condition): "put \(key(name)) \(text(value)) \(condition.words)"
      case .length(let name): "measure \(key(name))"
      case .getMany(let names): "get \(names.elements.map(key).joined(separator: " "))"
      case .countPresent(let names): "count \(names.elements.map(key).joined(separator: " "))"
      case .putMany(let pairs):
        "put " + pairs.elements.map { "\(key($0.key)) \(text($0.value))" }.joined(separator: " ")
      case .deleteMany(let names): "delete \(names.elements.map(key).joined(separator: " "))"
      case .machine(.submit(let command)): "submit \(text(command))"
      case .machine(.ask(let query)): "ask \(text(query))"
      case .transaction(let transaction): "transaction on \(transaction.keys.map(key).joined(separator: " "))"
      }
    let end =
      switch outcome {
      case .ok(let result): result.words(text)
      case .failed: "failed"
      case .unknown: "unknown"
      }
    let by = server.map { " by \($0)" } ?? ""
    return "client \(client.rawValue) since \(started): \(what): \(end)\(by)"
  }
}
