import Raft
import RaftReplica
import RaftWire

/// Features that old nodes in a mixed-version group would violate: timed operations, witnesses and commit quorums.
///
/// The leader accepts them only once every member, and every other connected node, is known to support them. Nodes that have
/// applied one no longer communicate with old nodes. Release 0.1.0 would skip a timed operation, so no node relays one to it.
extension ReplicaHost {
  private var isTimed: Bool {
    switch process {
    case .member(let server): server.pointee.store.isTimed
    case .observer(let server): server.pointee.store.isTimed
    case .secretary: false
    }
  }

  package var peerVersions: ClosedRange<ProtocolVersion> {
    if case .member(let server) = process, server.pointee.node.configuration.isExtended {
      return .extendedConfigurations ... .current
    }
    return isTimed ? .transactions ... .current : ProtocolVersion.supported
  }

  /// Why a change with witnesses or a commit quorum may not enter the log; nil if it may.
  func obstacle(to change: ConfigurationChange) -> String? {
    guard change.isExtended else { return nil }
    guard groups == nil else { return "a node with several groups supports no witnesses or commit quorum" }
    guard case .member(let server) = process, server.pointee.node.role == .leader,
      !server.pointee.node.configuration.isExtended
    else { return nil }
    return obstacle(
      to: .extendedConfigurations, "witnesses and commit quorums", among: server.pointee.node.configuration.members)
  }

  /// Tells the leader's server whether timed operations may enter the log.
  func updateTimedOperationObstacle() {
    guard case .member(let server) = process, server.pointee.node.role == .leader, !isTimed else { return }
    server.pointee.timedOperationObstacle = obstacle(
      to: .transactions, "the command", among: server.pointee.node.configuration.members)
  }

  private func obstacle(to needed: ProtocolVersion, _ feature: String, among members: [NodeID]) -> String? {
    let why = "not possible until all nodes of the group run this version, since older ones do not know \(feature):"
    for member in members where member != host.introduction.node {
      guard let version = host.peers[member]?.version else {
        return "\(why) node \(member.rawValue) has not connected since this one started"
      }
      if version < needed { return "\(why) node \(member.rawValue) runs an older one" }
    }
    let old = host.peers.links.filter { $0.isUp && ($0.version.map { $0 < needed } ?? true) }.map(\.node).min()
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
