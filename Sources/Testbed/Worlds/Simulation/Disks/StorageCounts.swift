import RaftStorage
import RaftStorageModel

/// How often the logs on file-backed disks took rare code paths, over all machines since the start.
package struct StorageCounts: Hashable, Sendable {
  /// Crashes inside a durable write, by the operation in which the power failed.
  package internal(set) var crashes: [FileOperation: Int] = [:]
  /// Segments that were started.
  package internal(set) var segmentsStarted = 0
  /// Segments that a snapshot had covered and that were removed or set aside.
  package internal(set) var segmentsRetired = 0
  /// Snapshots that got their final file name and their marker in the log.
  package internal(set) var snapshotsPlaced = 0
  /// Durable writes that left a snapshot for the next one to continue.
  package internal(set) var snapshotsContinued = 0
  /// Starts during which the power failed.
  package internal(set) var startsInterrupted = 0
  /// Durable writes after which the disk was nearly full.
  package internal(set) var nearlyFull = 0
  /// Starts from a disk with a bit flip in unused space.
  package internal(set) var flipsWithoutHarm = 0
  /// Trial recoveries from a copy of the files, made while the log kept running.
  package internal(set) var looks = 0
}
