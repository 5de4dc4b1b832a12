import Raft
import RaftStorage

extension FrozenState {
  /// The state after replaying a stopped member's whole log, including uncommitted entries; nil if the log is empty.
  ///
  /// Throws ``ServerStartError`` when the member could not start either.
  package static func replaying(
    _ recovered: RecoveredStorage, of member: NodeID
  ) throws(ServerStartError) -> FrozenState? {
    var state = recovered.state
    state.hardState.commit = state.snapshot.last.index + state.entries.count
    var settings = ServerSettings()
    (settings.snapshotEvery, settings.operationsPerTurn) = (0, max(1, state.entries.count))
    var server = try ReplicaServer<Store>(
      id: member, state: state, snapshot: recovered.snapshot, raft: Settings(), settings: settings,
      random: RandomSource(seed: 0), incarnation: 0, now: .zero)
    server.endTurn(at: .zero)
    if let failure = server.storeFailure { throw .storeFailed(failure) }
    precondition(server.node.appliedIndex == state.hardState.commit, "a log was not applied to its end")
    return server.frozen
  }
}
