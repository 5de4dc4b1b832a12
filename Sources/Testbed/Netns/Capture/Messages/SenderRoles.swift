import Raft
import RaftKeyValue
import RaftWire

/// The role of each sender, inferred from handshakes and messages.
struct SenderRoles {
  /// The part that a host's process was started in, by the host's name.
  private var started: [String: String] = [:]
  /// Who leads each group.
  private var leaders: [GroupID: (term: Term, host: String)] = [:]

  /// Learns from a frame that a host sent.
  mutating func learn(_ frame: Frame, group: GroupID, from host: String) {
    switch frame {
    case .hello(let hello):
      switch hello.sender {
      case .node(let node): started[host] = Self.word(node.role)
      // A node's host may also have an administrator at work.
      case .client: if started[host] == nil { started[host] = "client" }
      case .administrator: if started[host] == nil { started[host] = "administrator" }
      }
    case .helloReply(.accepted(let welcome)): started[host] = Self.word(welcome.node.role)
    case .message(let envelope):
      // What a secretary cuts of a leader's batch is the leader's word, by another's hands.
      guard envelope.via == nil, let term = Self.leadersTerm(envelope.message) else { return }
      if let known = leaders[group], known.term >= term { return }
      leaders[group] = (term, host)
    default: break
    }
  }

  /// The part that a host plays in a group.
  func role(of host: String, group: GroupID) -> String {
    if leaders[group]?.host == host { return "leader" }
    return started[host].map { $0 == "voter" ? "follower" : $0 } ?? "unknown"
  }

  private static func word(_ role: RaftWire.StartRole) -> String { String(describing: role) }

  /// The term of a message that only its leader sends.
  private static func leadersTerm(_ message: Message) -> Term? {
    switch message {
    case .appendEntries(let message): message.term
    case .heartbeat(let message): message.term
    case .installSnapshot(let message): message.term
    case .relayAppend(let message): message.append.term
    default: nil
    }
  }
}
