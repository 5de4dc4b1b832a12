import Raft

/// A member as the grantor or a holder of read leases.
extension ReplicaServer {
  /// See `RaftNode.readLeaseEnd(of:_:)`.
  package mutating func readLeaseEnd(of holder: NodeID, _ incarnation: Incarnation) -> Instant? {
    node.readLeaseEnd(of: holder, incarnation)
  }

  @inline(never)
  mutating func declareFootprint(of operation: State.Input, ifProposedAfter last: LogIndex) {
    guard node.lastPosition.index > last else { return }
    let omitsKeys = node.plays(.footprintOmitsKeys)
    node.declareFootprint { if !omitsKeys { $0.insert(changesOf: operation, in: store) } }
  }

  @inline(never)
  mutating func routeLeasedReads(at now: Instant) {
    leased?.route(&reads, of: store, applied: node.appliedIndex, leader: node.leader, in: node.term, at: now)
  }

  @inline(never)
  mutating func answerLeasedReads() {
    guard var leased = self.leased.take() else { return }
    leased.collect(applied: node.appliedIndex)
    for read in leased.ready { answer(read, .served) }
    leased.endTurn(sending: &effects.messages)
    self.leased = leased
  }
}
