import Dispatch

/// Folds items into a state on another thread, in their order, while its owner makes the next ones.
///
/// One portion is worked on while the next is gathered, so that memory is bounded and the thread is seldom woken. What comes of it
/// is what one thread would have made. A fold has one owner, who waits for the thread before it touches what that has.
package final class ThreadedFold<State, Item, Failure: Error>: @unchecked Sendable {
  private let portion: Int
  private let work: @Sendable (inout State, Item) throws(Failure) -> Void
  private let queue = DispatchQueue(label: "fold")
  private var gathered: [Item] = []
  private var gatheredSize = 0

  // The thread's, while it works.
  private var state: State
  private var handed: [Item] = []
  private var failure: Failure?

  /// A fold that begins whenever the sizes of items add up to a `portion`.
  package init(_ state: State, portion: Int, _ work: @escaping @Sendable (inout State, Item) throws(Failure) -> Void) {
    self.state = state
    self.portion = portion
    self.work = work
  }

  /// Takes an item. It may throw what an earlier one failed with, after which none is worked on.
  package func add(_ item: Item, size: Int) throws(Failure) {
    gathered.append(item)
    gatheredSize += size
    guard gatheredSize >= portion else { return }
    try handOver()
    queue.async { self.workOff() }
  }

  /// The state after all items so far.
  package func settled() throws(Failure) -> State {
    try handOver()
    workOff()
    if let failure { throw failure }
    return state
  }

  private func handOver() throws(Failure) {
    queue.sync {}
    handed.removeAll(keepingCapacity: true)
    swap(&gathered, &handed)
    gatheredSize = 0
    if let failure { throw failure }
  }

  private func workOff() {
    do {
      for item in handed { try work(&state, item) }
    } catch {
      failure = error
    }
    handed.removeAll(keepingCapacity: true)
  }
}
