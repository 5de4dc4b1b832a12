import Raft
import RaftBase
import RaftKeyValue
import RaftReplica
import RaftWire

/// Transactions in groups of which some nodes may run an older version, which knows none.
///
/// An old node would leave such an entry out and go on with another state. So the leader takes transactions once every member,
/// and every other node that is connected, is known to understand them. The first one that is applied settles it: nodes
/// that have one in their state speak no more with others that know none, and whoever passes entries on passes none of these on
/// to them.
extension NodeHost {
  /// Whether the node's state has transactions.
  private var hasTransactions: Bool {
    switch process {
    case .member(let server): server.pointee.store.hasTransactions
    case .observer(let server): server.pointee.store.hasTransactions
    case .secretary: false
    }
  }

  /// The versions of the protocol that the node speaks with other nodes.
  var versionsForNodes: ClosedRange<ProtocolVersion> {
    hasTransactions ? .transactions ... .current : ProtocolVersion.supported
  }

  /// Tells the leader's server whether transactions may enter the log.
  func noteTransactionObstacle() {
    guard case .member(let server) = process, server.pointee.node.role == .leader, !hasTransactions else { return }
    server.pointee.transactionObstacle = transactionObstacle(server.pointee.node.configuration.members)
  }

  private func transactionObstacle(_ members: [NodeID]) -> String? {
    let why =
      "ERR not possible until all nodes of the group run this version, since older ones do not know the command:"
    for member in members where member != introduction.node {
      guard let link = peers[member], let version = link.version else {
        return "\(why) node \(member.rawValue) has not been heard of since this one started"
      }
      if version < .transactions { return "\(why) node \(member.rawValue) runs an older one" }
    }
    let old = peers.links.filter { $0.isUp && !$0.knowsTransactions }.map(\.node).min()
    return old.map { "\(why) node \($0.rawValue) runs an older one" }
  }

  // MARK: Passing on

  /// A request as the node of a link understands it; nil when it has no words for it.
  func understandable(_ request: ClientRequest, by link: PeerLink) -> ClientRequest? {
    guard case .transaction(let transaction) = request.operation, !link.knowsTransactions else { return request }
    guard let plain = transaction.plainOperation else { return nil }
    var request = request
    request.operation = plain
    return request
  }

  /// What a client is told whose command the leader does not know.
  func transactionsUnknown(to link: PeerLink) -> ClientReply.Outcome {
    var answer = Reply()
    answer.error(
      "ERR not possible yet: the leader, node \(link.node.rawValue), runs an older version without the command")
    return .done(.reply(answer))
  }

  // MARK: The calendar

  /// Tells the server what time it is, which it puts into entries when it leads.
  func readCalendar() {
    if case .member(let server) = process { server.pointee.calendar = MonotonicClock.calendar }
  }
}

extension Message {
  /// Whether the message carries entries that nodes without transactions do not know.
  var hasTransactions: Bool {
    let entries: [Entry]
    switch self {
    case .appendEntries(let message): entries = message.entries
    case .relayAppend(let message): entries = message.append.entries
    case .feedEntries(let message): entries = message.entries
    default: return false
    }
    return entries.contains { entry in
      if case .command(let bytes) = entry.payload { Command.isTransaction(bytes) } else { false }
    }
  }
}
