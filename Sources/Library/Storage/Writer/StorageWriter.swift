import Raft
import RaftSystem

/// The log's writer thread. Requests queued during a durable write share the next one (group commit).
package final class StorageWriter: Sendable {
  private let queue = WriteQueue()
  private let thread: SystemThread

  /// Starts the thread on a newly opened log. `report` is called on that thread after each durable write, or once if
  /// the storage fails permanently.
  package init<Files: FileSystem>(
    _ log: sending WriteAheadLog<Files>, report: @escaping @Sendable (StorageReport) -> Void
  ) {
    let work = WriterThread(log, queue, report)
    do {
      thread = try SystemThread { work.run() }
    } catch {
      preconditionFailure("the log cannot be written: \(error)")
    }
  }

  /// Queues the writes, then the snapshots, in order. Requests submitted after a failure are dropped.
  package func submit(_ writes: ContiguousArray<Write>, _ snapshots: ContiguousArray<SnapshotSave> = []) {
    queue.add(writes, snapshots)
  }

  /// Flushes and reports all queued requests, then joins the thread. Call it once, and never from `report`.
  package func stop() {
    queue.stop()
    thread.join()
  }
}

/// The body of the writer thread. Only that thread accesses the log, which justifies `@unchecked Sendable`.
private final class WriterThread<Files: FileSystem>: @unchecked Sendable {
  private var log: WriteAheadLog<Files>?
  private let queue: WriteQueue
  private let report: @Sendable (StorageReport) -> Void
  private var space = StorageSpace.ample

  init(_ log: WriteAheadLog<Files>, _ queue: WriteQueue, _ report: @escaping @Sendable (StorageReport) -> Void) {
    self.log = log
    self.queue = queue
    self.report = report
  }

  // Other modules instantiate this class, and would otherwise run unspecialised generic code on every write.
  @_specialize(where Files == DiskFiles)
  func run() {
    guard let log else { return }
    do throws(StorageError) {
      var requests: ContiguousArray<WriteQueue.Request> = []
      // A node that starts on a full disk must know before it campaigns.
      if try look(log) { try flush(log) }
      while queue.dequeueAll(&requests, waiting: waitLimit(log)) || log.isStaging {
        for request in requests {
          switch request {
          case .write(let write): try log.append(write)
          case .snapshot(let save): try log.append(save)
          }
          if log.bufferedBytes >= log.settings.batchBytes { try flush(log) }
        }
        let isIdle = requests.isEmpty && !log.isStaging
        requests.removeAll(keepingCapacity: true)
        // Free space may have changed during the wait.
        if isIdle { _ = try look(log) }
        try flush(log)
        if !isIdle, try look(log) { try flush(log) }
      }
    } catch {
      queue.abandon()
      report(.failed(error))
    }
    // Closes the files and releases the lock.
    self.log = nil
  }

  /// Maintains the log's files and checks free space; returns whether the disk entered or left the nearly full state.
  private func look(_ log: WriteAheadLog<Files>) throws(StorageError) -> Bool {
    let before = space
    space = try log.maintain()
    return space.isAmple != before.isAmple
  }

  /// A host submits few writes while the disk is nearly full, so the thread then wakes periodically to report free
  /// space.
  private func waitLimit(_ log: WriteAheadLog<Files>) -> WriteQueue.WaitLimit {
    if log.isStaging { return .none }
    return space.isAmple ? .endless : .second
  }

  private func flush(_ log: WriteAheadLog<Files>) throws(StorageError) {
    let flushed = try log.flush()
    let snapshots = flushed.snapshot.map { [$0] } ?? []
    report(.durable(through: flushed.through, snapshots: ContiguousArray(snapshots), space: space))
  }
}
