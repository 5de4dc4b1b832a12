import Raft
import RaftOfflineStorage
import RaftStorage

/// Directories of members that begin with a state: those of a group that is made from a backup or from a survivor.
package enum MemberCreation {
  /// Makes the directories that a node's file calls `data`, as far as they are not there; the one for the log.
  static func makeDirectories(at data: String) throws(StorageError) -> DiskFiles {
    _ = try DiskFiles(directory: data)
    return try DiskFiles(directory: data + "/log")
  }

  /// Sets up what a member keeps in `data`, which must not be there, from the state of a backup.
  package static func found(
    _ node: NodeID, of cluster: ClusterID, with configuration: Configuration, from backup: BackupReader<DiskFiles>,
    in data: String
  ) throws(StorageError) {
    var (files, content) = (try makeDirectories(at: data), backup)
    try WriteAheadLog<DiskFiles>.setUp(
      in: &files, identity: newIdentity(of: node, in: cluster),
      from: SnapshotDescription(last: backup.description.last, configuration: configuration),
      term: backup.description.last.term, &content, settings: StorageSettings())
  }

  /// The identity of storage that was never there before.
  static func newIdentity(of node: NodeID, in cluster: ClusterID) -> StorageIdentity {
    StorageIdentity(cluster: cluster, node: node, incarnation: .random(in: 1 ... .max))
  }
}
