import RaftBase
import Synchronization

/// The progress of a sweep.
package struct SweepProgress: Hashable, Sendable {
  /// Runs that have ended.
  package var ended: Int
  package var total: Int
  /// Runs that ended with an error or failed a check.
  package var failed: Int
  /// The fraction of the work that is done; all runs have equal weight.
  package var share: Double
  /// The fraction that was already done at the start.
  package var kept = 0.0
  /// Extra status, such as the number of pending jobs.
  package var remark: String?
}

extension SweepPlan {
  private struct State {
    var next = 0
    var results: [SweepResult]
    /// The progress of each worker's run, from 0 to 1.
    var running: [Int: Double] = [:]
    /// Runs that were complete at the start, that have ended, and that ended with an error or failed a check.
    var (kept, ended, failed): (Int, Int, Int)

    init(_ results: [SweepResult]) {
      self.results = results
      kept = results.count(where: \.isComplete)
      (ended, failed) = (kept, results.count(where: \.isBad))
    }

    var progress: SweepProgress {
      let (count, passed) = (Double(results.count), Double(ended) + running.values.reduce(0, +))
      return SweepProgress(
        ended: ended, total: results.count, failed: failed, share: min(passed / count, 1), kept: Double(kept) / count)
    }
  }

  /// Executes all incomplete tasks on `jobs` threads, and returns the result of each task in order.
  package func execute(
    in directory: String, jobs: Int, startsAtRandom: Bool, isInterrupted: @escaping @Sendable () -> Bool,
    progress: @escaping @Sendable (SweepProgress) -> Void
  ) -> [SweepResult] {
    // Failed tasks are retried.
    let present = results(in: directory).map { $0.isComplete ? $0 : .missing }
    var open = present.indices.filter { !present[$0].isComplete }
    if startsAtRandom, let first = open.indices.randomElement() { open = Array(open[first...] + open[..<first]) }
    let state = SharedState(State(present))
    guard !open.isEmpty else { return present }
    Workers.run(min(jobs, open.count)) { [self, open] worker in
      while !isInterrupted() {
        let place = state.value.withLock { state in
          defer { state.next += 1 }
          return state.next
        }
        guard place < open.count else { return }
        let result = tasks[open[place]].make(
          of: self, in: directory, isInterrupted: isInterrupted,
          passed: { share in
            progress(
              state.value.withLock { state in
                state.running[worker] = share
                return state.progress
              })
          })
        progress(
          state.value.withLock { state in
            state.results[open[place]] = result
            state.running[worker] = nil
            if !result.isMissing { state.ended += 1 }
            if result.isBad { state.failed += 1 }
            return state.progress
          })
      }
    }
    return state.value.withLock { $0.results }
  }
}

/// Lets threads share a lock; a mutex itself cannot be captured.
private final class SharedState<Value>: Sendable {
  let value: Mutex<Value>

  init(_ value: sending Value) { self.value = Mutex(value) }
}
