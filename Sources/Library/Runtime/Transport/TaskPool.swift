import Synchronization

/// Tasks that can be cancelled and awaited together.
final class TaskPool: Sendable {
  private struct State {
    var tasks: [Int: Task<Void, Never>] = [:]
    var count = 0
    var isCancelled = false
  }

  private let state = Mutex(State())

  func add(_ work: @escaping @Sendable () async -> Void) {
    state.withLock { state in
      state.count += 1
      let number = state.count
      let task = Task {
        await work()
        self.state.withLock { $0.tasks[number] = nil }
      }
      if state.isCancelled { task.cancel() }
      state.tasks[number] = task
    }
  }

  /// Cancels all tasks, including those added later.
  func cancelAll() {
    state.withLock { state in
      state.isCancelled = true
      for task in state.tasks.values { task.cancel() }
    }
  }

  /// Waits until no task is left.
  func waitForAll() async {
    while let task = state.withLock({ $0.tasks.values.first }) { await task.value }
  }
}
