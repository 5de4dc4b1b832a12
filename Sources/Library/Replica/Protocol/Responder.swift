import Raft

/// The role of the node that replied to a client.
package enum Responder: Hashable, Sendable {
  /// A member of the group.
  case member(Role)
  /// A secretary, which rejects clients.
  case secretary
  /// An observer.
  case observer

  package static var leader: Responder { .member(.leader) }
  package static var follower: Responder { .member(.follower) }
}
