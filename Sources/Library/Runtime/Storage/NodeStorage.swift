import Logging
import NIOCore
import Raft
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftSystem
import RaftWire

/// A member's disk: the thread that writes its log, the thread that encodes snapshots, and what is known of its condition.
final class NodeStorage: @unchecked Sendable {
  unowned let host: NodeHost
  /// The log writer threads: one for the first group, and one for all other groups.
  var writers: [StorageWriter] = []
  /// Where snapshots are encoded.
  let sideThread = BackgroundThread()
  var diskWatch = DiskMonitor()
  /// Why the member's storage must never be used again; nil while it may.
  private(set) var rejection: String?
  /// The writer of the first group's log; nil for the fleet.
  private var disk: StorageWriter?
  /// The start counts in a member's directory; nil for the fleet, and with custom storage.
  private var startCounter: StartCounter?
  private var origin: DirectoryOrigin?
  private(set) var knownMembers: KnownMembers
  /// Of the first group's log.
  private(set) var queue = DiskQueue()
  /// Of the log that the other groups share.
  var sharedQueue = DiskQueue()

  init(host: NodeHost, _ startup: NodeStartup) {
    self.host = host
    startCounter = startup.startCounter
    origin = startup.origin
    knownMembers = startup.knownMembers
  }

  func start(_ disk: StorageWriter?) {
    self.disk = disk
    if let disk { writers.insert(disk, at: 0) }
  }

  /// Submits the writes of a turn to the first group's log, or to another `writer`.
  func submit(
    _ writes: ContiguousArray<Write>, _ snapshots: ContiguousArray<SnapshotSave>, to writer: StorageWriter? = nil
  ) {
    guard !(writes.isEmpty && snapshots.isEmpty), let disk = writer ?? disk else { return }
    host.metrics.writes += UInt64(writes.count)
    let bytes = writes.reduce(0) { $0 + $1.entries.cost }
    host.metrics.logBytes += UInt64(bytes)
    if let last = writes.last?.sequence {
      if writer == nil {
        queue.submit(bytes: bytes, through: last, at: MonotonicClock.now)
      } else {
        sharedQueue.submit(bytes: bytes, through: last, at: MonotonicClock.now)
      }
    }
    disk.submit(writes, snapshots)
  }

  /// Encodes a state off-thread. Its snapshot covers only committed entries, so it may reach the disk after later writes.
  func encode(_ state: FrozenState, in directory: SnapshotDirectory?) {
    guard let disk else { return }
    sideThread.encode(state, in: directory) { [host] snapshot in
      if case .success(let save?) = snapshot { return disk.submit([], [save]) }
      host.loop.execute {
        var isFull = false
        if case .failure(let error) = snapshot {
          guard error.isFullDisk else { return self.handle(.failed(error)) }
          // The log continues as long as it has space itself.
          isFull = true
          host.logNotice("no snapshot was taken: \(error)")
        }
        host.replica.snapshotAbandoned(isDiskFull: isFull)
        host.turns.schedule()
      }
    }
  }

  /// Handles a report of the first group's writer.
  func handle(_ report: StorageReport) {
    // Schedule first, so that the turn's duration includes handling the report.
    host.turns.schedule()
    let now = host.turns.time()
    host.replica.receive(report, at: now)
    switch report {
    case .durable(let through, _, let space):
      host.metrics.syncTime = host.metrics.syncTime + queue.complete(through: through, at: MonotonicClock.now)
      host.metrics.durableReports += 1
      if space != diskWatch.space { record(space, at: now) }
    case .failed(let error): host.fail("the disk failed: \(error)")
    }
  }

  // MARK: Fail-stop conditions that a restart must not clear
  //
  // The evidence is only at the peers, so the next start might not detect the condition again. Corrupt files
  // need no marker, since every start reads them, and neither does a failed write, which was never acknowledged and
  // which the next start repeats.

  /// Stops because the core has stopped.
  func fail(_ reason: String, after fault: NodeFault) {
    switch fault {
    case .acknowledgedEntriesLost, .committedEntryContradicted, .twoLeaders:
      reject("\(reason). Remove this member, and add its machine under a new node ID with an empty directory")
    case .durableWriteFailed, .stateMachineFailed: host.fail(reason)
    }
  }

  /// Marks the member's storage as rejected, and stops.
  func reject(_ reason: String) {
    guard rejection == nil else { return }
    rejection = reason
    // Custom storage is marked after the log's thread has ended.
    if startCounter != nil, let data = host.configuration.data {
      do throws(StorageError) {
        var files = try DiskFiles(existing: data + "/log")
        try RejectionMarker.write(reason, in: &files)
      } catch {
        host.log.critical("cannot mark the data directory as rejected; do not start this node again: \(error)")
      }
    }
    host.fail(reason)
  }

  /// Persists the start count before a handshake announces it to a peer. On failure, stops the node and returns false.
  func recordAnnouncement() -> Bool { persist { () throws(StorageError) in try startCounter?.recordAnnouncement() } }

  /// Persists a peer's identity off-thread, since a node whose disk has stalled must still talk to its peers.
  func remember(_ node: NodeIntroduction, _ run: MemberRun) {
    guard knownMembers.record(node, run) else { return }
    sideThread.run { [host, knownMembers] in
      do throws(StorageError) {
        try knownMembers.store()
      } catch {
        host.log.error("cannot record the storage of \(node.node); a restart will forget it: \(error)")
      }
    }
  }

  // MARK: Copies

  /// What it means that the directory is a copy; nil unless it is one that no leader has confirmed.
  var copyTrouble: String? {
    guard origin?.isCopy == true else { return nil }
    return """
      its data directory is a copy, so until a leader has confirmed its log, its vote counts only if all voters agree; if \
      the copy was made after the node's last stop, delete the file `origin` in it, and restart the node
      """
  }

  func adoptCopyIfConfirmed() {
    guard origin?.isCopy == true, !host.replica.isProvisional else { return }
    _ = persist { () throws(StorageError) in try origin?.adopt() }
    host.logNotice("a leader has confirmed the copy of the data directory")
  }

  private func persist(_ write: () throws(StorageError) -> Void) -> Bool {
    do throws(StorageError) {
      try write()
      return true
    } catch {
      host.fail("the disk failed: \(error)")
      return false
    }
  }
}
