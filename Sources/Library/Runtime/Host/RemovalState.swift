import Raft

/// Whether a member has been removed from its group.
///
/// Its own log may never say so: the leader stops replicating to it as soon as the removal is applied, and it may be down then.
/// So the leader's notices count too. Both sources describe committed configurations, and the one with the higher index wins.
struct RemovalState {
  private let node: NodeID
  private var wasMember = false
  /// The highest index at which the former member is known to be outside the configuration.
  private var removedAsOf: LogIndex?

  init(of node: NodeID) { self.node = node }

  var isRemoved: Bool { removedAsOf != nil }

  /// Records the node's own configuration and applied index, and the index of a leader's notice if one has arrived.
  mutating func update(_ configuration: Configuration, applied: LogIndex, notice: LogIndex? = nil) {
    let isMember = configuration.isVoter(node) || configuration.isLearner(node)
    if isMember, let index = removedAsOf, applied > index { removedAsOf = nil }
    if wasMember, !isMember { removedAsOf = max(applied, removedAsOf ?? .zero) }
    wasMember = isMember
    // A node without a configuration is waiting to be added.
    if let notice, notice >= applied, !configuration.voters.isEmpty { removedAsOf = max(notice, removedAsOf ?? .zero) }
  }
}
