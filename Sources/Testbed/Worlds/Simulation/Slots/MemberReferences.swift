import Raft
import RaftKeyValue
import RaftStorage

/// The members that the state of a simulation names: the mark phase of a garbage collection of node IDs.
///
/// Logs and snapshots count. A new member replays old configurations; if one named its ID, the member would consider
/// itself a voter, and could win an election with the votes of other new members.
struct MemberReferences {
  private var named: [Bool]
  private var active: [Bool]

  init(slotCount: Int) {
    named = Array(repeating: false, count: slotCount)
    active = named
  }

  /// Whether the node ID must not be reused.
  func isNamed(_ node: NodeID) -> Bool { named[node.slot] }

  /// Whether the member's disk or endpoint still matters.
  func isActive(_ node: NodeID) -> Bool { active[node.slot] }

  mutating func mark(_ node: NodeID?) {
    if let node, node.slot < named.count { named[node.slot] = true }
  }

  mutating func markActive(_ node: NodeID) {
    if node.slot < named.count { (named[node.slot], active[node.slot]) = (true, true) }
  }

  mutating func mark(_ node: RaftNode) {
    for member in node.configuration.members { markActive(member) }
    mark(node.vote)
    mark(node.leader)
    mark(node.snapshot.configuration)
    for index in node.firstIndex.rawValue..<node.lastPosition.index.next.rawValue {
      mark(node.entry(at: LogIndex(index)))
    }
  }

  mutating func mark(_ disk: SimulatedDisk) {
    mark(disk.contents.hardState.vote)
    mark(disk.contents.description.configuration)
    for entry in disk.contents.entries { mark(entry) }
    for request in disk.pending {
      switch request {
      case .snapshot(let save): mark(save.description.configuration)
      case .write(let write):
        mark(write.hardState?.vote)
        for entry in write.entries { mark(entry) }
      }
    }
  }

  mutating func mark(_ event: SimulatedEvent) {
    switch event {
    case .deliver(let envelope, _, _): mark(envelope)
    case .request(_, let to, _, _, _), .order(_, let to, _, _): markActive(to)
    case .reply(let reply, let from, _), .answer(let reply, let from):
      markActive(from)
      switch reply.outcome {
      case .redirect(let leader), .unknown(let leader): mark(leader)
      default: break
      }
    // A machine's own events carry its incarnation, which keeps counting when the slot is reused.
    case .depart, .cpu, .timer, .disk, .mover, .tcp, .clients: break
    }
  }

  private mutating func mark(_ envelope: Envelope) {
    markActive(envelope.from)
    markActive(envelope.to)
    markActive(envelope.sender)
    for node in envelope.message.namedNodes { mark(node) }
    for entry in envelope.message.entries ?? [] { mark(entry) }
    switch envelope.message {
    case .relayAppend(let batch): for target in batch.targets { markActive(target.node) }
    case .carriedResponses(let carried): for response in carried.envelopes { mark(response) }
    default: break
    }
  }

  private mutating func mark(_ configuration: Configuration) {
    for member in configuration.members { mark(member) }
  }

  private mutating func mark(_ entry: Entry) {
    guard case .configuration(let change) = entry.payload else { return }
    for step in change.steps { mark(step.node) }
  }
}
