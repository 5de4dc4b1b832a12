import Dispatch
import Synchronization

/// Reduces items into a state on a background thread, in order, while the owner produces the next ones.
///
/// The queue is bounded, and each item should be large enough to justify a wake-up. The result equals that of a
/// sequential reduce. There is one owner, which waits for the thread before it accesses the state.
package final class BackgroundReducer<State, Item: Sendable, Failure: Error>: @unchecked Sendable {
  /// How many items may be queued or in progress before the owner blocks.
  package static var backlog: Int { 4 }

  private let queue: DispatchQueue
  private let work: @Sendable (inout State, Item) throws(Failure) -> Void
  private let room = DispatchSemaphore(value: backlog)
  private let failure = Mutex<Failure?>(nil)
  /// Owned by the queue while items are pending.
  private var state: State

  /// Runs on a serial queue. Reducers that share a queue use at most one CPU core together.
  package init(
    _ state: State, on queue: DispatchQueue, _ work: @escaping @Sendable (inout State, Item) throws(Failure) -> Void
  ) {
    self.state = state
    self.queue = queue
    self.work = work
  }

  /// Enqueues an item. May throw an earlier item's error, after which no more items are processed.
  package func add(_ item: Item) throws(Failure) {
    try throwFailure()
    room.wait()
    queue.async {
      self.foldItem(item)
      self.room.signal()
    }
  }

  /// The state after all items so far.
  package func settled() throws(Failure) -> State {
    queue.sync {}
    try throwFailure()
    return state
  }

  private func throwFailure() throws(Failure) {
    if let failure = failure.withLock({ $0 }) { throw failure }
  }

  private func foldItem(_ item: Item) {
    do {
      try throwFailure()
      try work(&state, item)
    } catch {
      failure.withLock { $0 = error }
    }
  }
}
