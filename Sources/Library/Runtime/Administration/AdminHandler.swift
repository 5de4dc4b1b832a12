import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftSystem
import RaftWire

/// Executes control commands from administrators and peers, and sends those of the embedding application.
final class AdminHandler: @unchecked Sendable {
  unowned let host: NodeHost
  /// Called when an administrator asks the node to stop.
  var onStopAsked: () -> Void = {}
  /// The application's commands that other nodes are executing, by request ID.
  private var pendingCommands: [UInt64: (AdminResponse?) -> Void] = [:]
  private var commandNumber: UInt64 = 0

  init(host: NodeHost) { self.host = host }

  /// Executes a command, or starts to.
  func execute(_ order: AdminOperation, in group: GroupID = .first, at now: Instant) -> AdminResponse {
    guard group == .first else { return host.replica.execute(order, in: group, at: now) }
    defer { host.turns.schedule() }
    switch order {
    case .status:
      var status = host.replica.status
      status.addresses = host.peers.possibleAddresses
      return .status(status)
    case .change, .transferLeadership, .campaign, .takeSnapshot, .setPriority:
      return host.replica.execute(order, in: group, at: now)
    case .introduce(let nodes): host.peers.learn(nodes)
    case .retire:
      guard !host.introduction.role.isMember else { return .refused(.notInRole(host.introduction.role)) }
      host.leave(.administrator, at: now)
    case .interrupt(let notice): host.leave(.order(notice), at: now)
    case .setLink(let update):
      guard update.peer <= NodeID.largest else {
        return .refused(
          .notAllowed("node \(update.peer.rawValue) exceeds the largest node ID, \(NodeID.largest.rawValue)"))
      }
      guard let shaper = host.peers.shaper, shaper.delay(from: host.introduction.locality) != nil else {
        return .refused(.notAllowed("the node's links have no model: its configuration has no `links`"))
      }
      return shaper.apply(update, at: now)
    case .stop: onStopAsked()
    case .copyState: return .refused(.notAllowed("copying the state requires a direct connection"))
    case .notMember: return .refused(.notAllowed("only a leader tells a node that it is not a member"))
    }
    return .done
  }

  /// Executes a command locally, or sends it to another node.
  func execute(_ order: AdminOperation, in group: GroupID, on node: NodeID, _ done: @escaping (AdminResponse?) -> Void)
  {
    guard !host.hasEnded else { return done(nil) }
    guard node != host.introduction.node else { return done(execute(order, in: group, at: host.turns.time())) }
    guard let link = host.peers[node] else { return done(nil) }
    commandNumber += 1
    let number = commandNumber
    let isSent = host.peers.writeDirectly(to: link) {
      $0.writeFrame(.adminRequest(AdminRequest(id: number, order: order)), in: group)
    }
    guard isSent else { return done(nil) }
    pendingCommands[number] = done
    host.loop.scheduleTask(in: .seconds(2)) { self.pendingCommands.removeValue(forKey: number)?(nil) }
  }

  /// Sends a removal notice to every connected node with a member role that is not in the leader's configuration.
  func notifyNodes(outside configuration: Configuration, asOf index: LogIndex) {
    let members = configuration.members
    for link in host.peers.links where link.isUp && link.introduction?.role.isMember == true {
      guard !members.contains(link.node) else { continue }
      host.peers.writeDirectly(to: link) {
        $0.writeFrame(.adminRequest(AdminRequest(id: 0, order: .notMember(asOf: index))))
      }
    }
  }

  func receive(_ reply: AdminReply) { pendingCommands.removeValue(forKey: reply.id)?(reply.answer) }

  func abandonCommands() {
    let unanswered = pendingCommands.values
    pendingCommands = [:]
    for done in unanswered { done(nil) }
  }

  /// Whether a peer may send a command.
  func acceptsFromPeers(_ order: AdminOperation) -> Bool {
    switch order {
    case .status, .change, .transferLeadership: host.introduction.role.isMember && host.replica.isAdministeredByPeers
    default: false
    }
  }
}

extension RunningNode {
  /// Executes a command on this node or another; nil if that node does not reply.
  package func carryOut(_ order: AdminOperation, in group: GroupID = .first, at node: NodeID) async -> AdminResponse? {
    await withCheckedContinuation { continuation in
      let isAccepted = onLoop {
        self.host.admin.execute(order, in: group, on: node) { continuation.resume(returning: $0) }
      }
      if !isAccepted { continuation.resume(returning: nil) }
    }
  }
}
