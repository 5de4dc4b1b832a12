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

  /// Queues writes, and snapshots that follow on them, in order. What comes after a failure is dropped.
  package func submit(_ writes: ContiguousArray<Write>, _ snapshots: ContiguousArray<SnapshotSave> = []) {
    queue.add(writes, snapshots)
  }

  /// Makes durable what is queued, reports it, and ends the thread; to be called once, and not by `report`.
  package func stop() {
    queue.stop()
    thread.join()
  }
}

/// What the thread does. It alone has the log, hence the promise to the compiler.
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

  // Other modules make the thread, and would get code that looks its types up for each write.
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
        // What was looked at before the wait may have changed by now.
        if isIdle { _ = try look(log) }
        try flush(log)
        if !isIdle, try look(log) { try flush(log) }
      }
    } catch {
      queue.abandon()
      report(.failed(error))
    }
    // Closes the files and gives back the lock.
    self.log = nil
  }

  /// Looks after the log's files, and at how much room there is; whether the disk has become nearly full, or is no longer.
  private func look(_ log: WriteAheadLog<Files>) throws(StorageError) -> Bool {
    let before = space
    space = try log.maintain()
    return space.isAmple != before.isAmple
  }

  /// A host that was told that the disk is nearly full asks for few writes: it is told again from time to time how that is.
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
