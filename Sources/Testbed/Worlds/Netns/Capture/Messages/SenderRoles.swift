import Raft
import RaftKeyValue
import RaftWire

/// The role of each sender, inferred from handshakes and messages.
struct SenderRoles {
  /// The role that each host's process started in, by host name.
  private var started: [String: String] = [:]
  /// Who leads each group.
  private var leaders: [GroupID: (term: Term, host: String)] = [:]

  /// Updates the roles from a frame that a host sent.
  mutating func learn(_ frame: Frame, group: GroupID, from host: String) {
    switch frame {
    case .hello(let hello):
      switch hello.sender {
      case .node(let node): started[host] = Self.word(node.role)
      // Clients and administrators may also run on a node's host.
      case .client: if started[host] == nil { started[host] = "client" }
      case .administrator: if started[host] == nil { started[host] = "administrator" }
      }
    case .helloReply(.accepted(let welcome)): started[host] = Self.word(welcome.node.role)
    case .message(let envelope):
      // A secretary relays the leader's messages, which does not make it the leader.
      guard envelope.via == nil, let term = Self.leadersTerm(envelope.message) else { return }
      if let known = leaders[group], known.term >= term { return }
      leaders[group] = (term, host)
    default: break
    }
  }

  /// A host's role in a group.
  func role(of host: String, group: GroupID) -> String {
    if leaders[group]?.host == host { return "leader" }
    return started[host].map { $0 == "voter" ? "follower" : $0 } ?? "unknown"
  }

  private static func word(_ role: RaftWire.StartRole) -> String { String(describing: role) }

  /// The term of a message that only leaders send; nil for other messages.
  private static func leadersTerm(_ message: Message) -> Term? {
    switch message {
    case .appendEntries(let message): message.term
    case .heartbeat(let message): message.term
    case .installSnapshot(let message): message.term
    case .relayAppend(let message) where message.leader == nil: message.append.term
    default: nil
    }
  }
}
