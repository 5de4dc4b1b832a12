import Raft
import RaftKeyValue

/// The outcome of a request.
package enum RequestOutcome: Hashable, Sendable {
  /// The operation took effect, and this is its result.
  case done(OperationResult)
  /// A text for `INFO` or `CLIENT LIST`.
  case text([UInt8])
  /// The role that `ROLE` and `HELLO` report.
  indirect case role(ServedRole)
  /// Nothing was done; another node serves the key.
  case moved(to: ClientEndpoint)
  /// Nothing was done, and no node is known that would do it.
  case noLeader
  /// Nothing was done, since the node was removed from the group.
  case removed
  /// Nothing was done, since the node serves no writes.
  case readOnly
  /// Nothing was done: try again later.
  case busy
  /// Nothing was done: the node is still starting.
  case loading
  /// Whether the operation took effect, or will, is unknown.
  case unknown

  /// Converts a server's reply. `endpoint` resolves the client address of a member, or of the node that serves a key in
  /// another group.
  package init(
    _ outcome: ClientReply.Outcome, member endpoint: (NodeID) -> ClientEndpoint?, group: (KeyRouter) -> ClientEndpoint?
  ) {
    switch outcome {
    case .done(let result): self = .done(result)
    case .redirect(let node): self = node.flatMap(endpoint).map { .moved(to: $0) } ?? .noLeader
    case .moved(let router): self = group(router).map { .moved(to: $0) } ?? .busy
    case .busy, .overloaded: self = .busy
    // RESP requests have no sessions, and never move keys.
    case .unknown, .sessionExpired, .sharded: self = .unknown
    }
  }
}
