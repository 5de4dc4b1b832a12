import NIOPosix
import RaftReplica
import RaftStorage
import Synchronization

/// A thread for slow work that would stall the event loop: encoding snapshots and deallocating large states.
///
/// It starts on first use. Only the node's loop uses it, and the code that stops the node after the loop's last turn,
/// hence `@unchecked Sendable`.
final class BackgroundThread: @unchecked Sendable {
  private var pool: NIOThreadPool?
  private let isEnding = Atomic(false)

  /// Whether work should be abandoned; readable from any thread.
  var isStopping: Bool { isEnding.load(ordering: .relaxed) }

  private func started() -> NIOThreadPool {
    if let pool { return pool }
    let new = NIOThreadPool(numberOfThreads: 1)
    new.start()
    pool = new
    return new
  }

  /// Encodes a state, into a file in `directory` if one is given, and calls `done` on the thread with the snapshot, or
  /// with nil if the state cannot be read. `done` is not called once the thread is stopping.
  func encode(
    _ state: FrozenState, in directory: SnapshotDirectory? = nil,
    _ done: @escaping @Sendable (Result<SnapshotSave?, StorageError>) -> Void
  ) {
    guard !isEnding.load(ordering: .relaxed) else { return }
    started().submit { _ in
      let snapshot = Result { () throws(StorageError) in
        try state.encoded(in: directory) { !self.isEnding.load(ordering: .relaxed) }
      }
      if !self.isEnding.load(ordering: .relaxed) { done(snapshot) }
    }
  }

  /// Runs other work on the thread, unless it is stopping.
  func run(_ work: @escaping @Sendable () -> Void) {
    guard !isEnding.load(ordering: .relaxed) else { return }
    started().submit { _ in
      if !self.isEnding.load(ordering: .relaxed) { work() }
    }
  }

  /// Takes ownership of values and deallocates them on the thread.
  func discard(_ values: inout ContiguousArray<any Sendable>) {
    guard !isEnding.load(ordering: .relaxed) else { return }
    let discarded = DiscardedValues()
    swap(&discarded.contents, &values)
    started().submit { _ in discarded.contents.removeAll() }
  }

  /// Stops the thread and joins it; an encoding in progress is abandoned.
  func stop() async {
    isEnding.store(true, ordering: .relaxed)
    try? await pool?.shutdownGracefully()
  }
}

/// Carries values to the thread that deallocates them, so that the last reference does not stay on the loop.
private final class DiscardedValues: @unchecked Sendable {
  var contents: ContiguousArray<any Sendable> = []
}
