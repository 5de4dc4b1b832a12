import Raft

/// A command that moves keys between groups. It is idempotent: it may be committed several times, and the routing
/// version shows whether it has already taken effect.
package enum ShardCommand: Hashable, Sendable {
  /// Switches the group to the next routing. From then on it rejects keys that it no longer owns and sets them aside
  /// for their new owners, and serves incoming keys only once they have arrived.
  case reroute(GroupID, from: KeyRouter, to: KeyRouter)
  /// Installs a part of the keys that another group handed over. After the last part, the group serves them.
  case install(MovedPart)
  /// Discards the keys that were set aside for a routing version, once their new owners have them.
  case release(RoutingVersion)
}

/// A group's response to the key mover.
package enum ShardResponse: Hashable, Sendable {
  /// The command has taken effect, now or earlier.
  case done
  /// The part is out of sequence; the group expects this one next.
  case expects(part: Int)
  /// A part of the keys that were set aside.
  case part(MovedPart)
  /// Nothing is set aside any more.
  case nothingLeft
  /// The command does not fit the group's routing, whose version is named when there is one.
  case refused(at: RoutingVersion?)
}
