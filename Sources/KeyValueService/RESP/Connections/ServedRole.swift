/// The role that a node reports to clients looking for a writable node.
package struct ServedRole: Hashable, Sendable {
  /// Whether it accepts writes: it is the leader, or forwards them to the leader.
  package var takesWrites: Bool
  /// The leader's client endpoint, if known.
  package var leader: ClientEndpoint?
  /// Its applied index.
  package var offset: Int64

  package init(takesWrites: Bool, leader: ClientEndpoint?, offset: Int64) {
    self.takesWrites = takesWrites
    self.leader = leader
    self.offset = offset
  }
}
