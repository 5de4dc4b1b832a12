/// What a node says of itself to clients that look for one that takes writes.
package struct ServedRole: Hashable, Sendable {
  /// Whether it accepts them: it is the leader, or forwards them to the leader.
  package var takesWrites: Bool
  /// Where the leader answers clients, as far as the node knows.
  package var leader: ClientEndpoint?
  /// Its applied index.
  package var offset: Int64

  package init(takesWrites: Bool, leader: ClientEndpoint?, offset: Int64) {
    self.takesWrites = takesWrites
    self.leader = leader
    self.offset = offset
  }
}
