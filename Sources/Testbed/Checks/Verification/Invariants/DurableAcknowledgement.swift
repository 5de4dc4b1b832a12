import Raft

/// What a node acknowledged is in its log after a restart.
///
/// Raft thesis, figure 3.1 (the log is updated on stable storage before responding to RPCs) and section 3.8. A newer
/// leader may invalidate an acknowledgement by replacing the entries: once a log is seen truncated, only what was
/// committed before remains promised. A newer leader's snapshot may even replace the log on disk before the node learns
/// of it; the log then ends with an entry of a later term than the acknowledgement's.
struct DurableAcknowledgement {
  /// What a node has acknowledged and not truncated since.
  private struct Promise {
    /// The highest acknowledged index.
    var index = LogIndex.zero
    /// The term of the leader that it was acknowledged to.
    var term = Term.zero
  }

  private var promises: ContiguousArray<Promise> = []

  mutating func check(
    _ node: some ObservedNode, since shadow: NodeShadow, isRestart: Bool
  ) -> InvariantViolation? {
    guard node.id.slot < promises.count else { return nil }
    let promise = promises[node.id.slot]
    if isRestart, node.lastPosition.index < promise.index, node.lastPosition.term <= promise.term {
      return InvariantViolation(
        .durableAcknowledgement, nodes: [node.id], index: promise.index, term: node.term,
        "\(node.id) acknowledged everything up to \(promise.index) in term \(promise.term) and its log ends at "
          + "\(node.lastPosition) after a restart")
    }
    if !isRestart, !shadow.isPrefix(of: node) { promises[node.id.slot].index = min(promise.index, shadow.commit) }
    return nil
  }

  /// A node told the leader of a term that it has everything up to an index.
  mutating func recordAcknowledgement(by node: NodeID, upTo index: LogIndex, in term: Term) {
    while promises.count <= node.slot { promises.append(Promise()) }
    if index >= promises[node.slot].index { promises[node.slot] = Promise(index: index, term: term) }
  }

  mutating func forget(_ node: NodeID) {
    if node.slot < promises.count { promises[node.slot] = Promise() }
  }
}
