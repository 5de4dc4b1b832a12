import Raft

/// Who answered a client: a member in some part, or a node of the fleet.
package enum Responder: Hashable, Sendable {
  /// A member of the group.
  case member(Role)
  /// A secretary, which turns clients away.
  case secretary
  /// An observer.
  case observer

  /// The leader.
  package static var leader: Responder { .member(.leader) }
  /// A follower.
  package static var follower: Responder { .member(.follower) }
}
