import Raft
import RaftReplica
import RaftWire

/// Timed operations in mixed-version groups, where some nodes may run release 0.1.0, which does not support them.
///
/// An old node would skip such an entry and its state would diverge. So the leader accepts them only once every member,
/// and every other connected node, is known to support them. Applying the first one is irreversible: nodes that have
/// one in their state no longer communicate with old nodes, and no node relays one to them.
extension ReplicaHost {
  private var isTimed: Bool {
    switch process {
    case .member(let server): server.pointee.store.isTimed
    case .observer(let server): server.pointee.store.isTimed
    case .secretary: false
    }
  }

  package var peerVersions: ClosedRange<ProtocolVersion> {
    isTimed ? .transactions ... .current : ProtocolVersion.supported
  }

  /// Tells the leader's server whether timed operations may enter the log.
  func updateTimedOperationObstacle() {
    guard case .member(let server) = process, server.pointee.node.role == .leader, !isTimed else { return }
    server.pointee.timedOperationObstacle = obstacle(among: server.pointee.node.configuration.members)
  }

  private func obstacle(among members: [NodeID]) -> String? {
    let why = "not possible until all nodes of the group run this version, since older ones do not know the command:"
    for member in members where member != host.introduction.node {
      guard let version = host.peers[member]?.version else {
        return "\(why) node \(member.rawValue) has not connected since this one started"
      }
      if version < .transactions { return "\(why) node \(member.rawValue) runs an older one" }
    }
    let old = host.peers.links.filter { $0.isUp && !$0.knowsTimedOperations }.map(\.node).min()
    return old.map { "\(why) node \($0.rawValue) runs an older one" }
  }

  /// Rewrites a timed operation for an old leader, or returns the reply that rejects it.
  func adapt(_ operation: inout State.Input, to leader: PeerLink) -> State.Output? {
    guard !leader.knowsTimedOperations else { return nil }
    let obstacle =
      "not possible yet: the leader, node \(leader.node.rawValue), runs an older version without the command"
    return State.stamp(&operation, unixMilliseconds: 0, obstacle: obstacle)
  }

  package func hasTimedOperations(_ message: Message) -> Bool {
    let entries: [Entry]
    switch message {
    case .appendEntries(let message): entries = message.entries
    case .relayAppend(let message): entries = message.append.entries
    case .feedEntries(let message): entries = message.entries
    default: return false
    }
    return entries.contains { entry in
      guard case .command(let bytes) = entry.payload else { return false }
      return (try? ReplicaCommand<State.Input>(decoding: bytes))?.operation.isTimed == true
    }
  }
}
