import Raft
import RaftKeyValue
import RaftStorage

/// Creates data directories with an initial state, for a group that is restored from a backup or from a survivor.
package enum MemberCreation {
  /// Creates a node's `data` directory and its log directory if they are missing, and returns the latter.
  static func makeDirectories(at data: String) throws(StorageError) -> DiskFiles {
    _ = try DiskFiles(directory: data)
    return try DiskFiles(directory: data + "/log")
  }

  /// Initializes a member's storage from a backup, in `data`, which must not exist. A witness gets only its position.
  package static func found(
    _ node: NodeID, of cluster: ClusterID, with configuration: Configuration, from backup: BackupReader<DiskFiles>,
    in data: String
  ) throws(StorageError) {
    var files = try makeDirectories(at: data)
    func setUp(with state: some StateSource) throws(StorageError) {
      var content = state
      try WriteAheadLog<DiskFiles>.setUp(
        in: &files, identity: newIdentity(of: node, in: cluster),
        from: SnapshotDescription(last: backup.description.last, configuration: configuration),
        term: backup.description.last.term, &content, settings: StorageSettings())
    }
    guard configuration.isWitness(node) else { return try setUp(with: backup) }
    var empty = SnapshotBytes()
    empty.append(SnapshotWriter.empty(StoreLimits()))
    try setUp(with: StateInMemory(empty))
  }

  /// A storage identity with a new random incarnation.
  static func newIdentity(of node: NodeID, in cluster: ClusterID) -> StorageIdentity {
    StorageIdentity(cluster: cluster, node: node, incarnation: .random(in: 1 ... .max))
  }
}
