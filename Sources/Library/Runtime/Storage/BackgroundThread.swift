import NIOPosix
import RaftReplica
import RaftStorage
import Synchronization

/// A thread for what takes long and is not waited for, so that the loop is not silent meanwhile: encoding states, and
/// letting go of large stores.
///
/// It runs from the first use on. Only the node's loop uses it, and whoever stops the node once the loop takes no more
/// turns, hence the promise to the compiler.
final class BackgroundThread: @unchecked Sendable {
  private var pool: NIOThreadPool?
  private let isEnding = Atomic(false)

  /// Whether work is to be abandoned; any thread may ask.
  var isStopping: Bool { isEnding.load(ordering: .relaxed) }

  private func started() -> NIOThreadPool {
    if let pool { return pool }
    let new = NIOThreadPool(numberOfThreads: 1)
    new.start()
    pool = new
    return new
  }

  /// Encodes a state and hands over the snapshot on the thread; nil when the state cannot be read. It is written to a directory,
  /// if there is one. Nothing is handed over once the thread is to end.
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

  /// Does some other work on the thread, unless that is to end.
  func run(_ work: @escaping @Sendable () -> Void) {
    guard !isEnding.load(ordering: .relaxed) else { return }
    started().submit { _ in
      if !self.isEnding.load(ordering: .relaxed) { work() }
    }
  }

  /// Takes values away and lets go of them.
  func discard(_ values: inout ContiguousArray<any Sendable>) {
    guard !isEnding.load(ordering: .relaxed) else { return }
    let discarded = DiscardedValues()
    swap(&discarded.contents, &values)
    started().submit { _ in discarded.contents.removeAll() }
  }

  /// Ends the thread and waits for that; what is being encoded is given up.
  func stop() async {
    isEnding.store(true, ordering: .relaxed)
    try? await pool?.shutdownGracefully()
  }
}

/// Holds values on their way to the thread that is to let go of them, so that the last reference is not left here.
private final class DiscardedValues: @unchecked Sendable {
  var contents: ContiguousArray<any Sendable> = []
}
