import Raft
import RaftStorage

/// Exports the state for backups, and for a new group that replaces one that lost its majority.
extension ReplicaServer {
  /// The current state, to be copied while the server continues; nil if nothing was ever applied, and on a witness.
  package var frozen: FrozenState? {
    guard node.fault == nil, node.appliedIndex > .zero, !node.isWitness else { return nil }
    return FrozenState(description: node.snapshotDescription ?? node.snapshot, store: store)
  }
}
