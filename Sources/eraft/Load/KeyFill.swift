import Foundation
import Raft
import RaftBase
import RaftNodeHarness
import RaftRuntime
import RaftWorkload
import Synchronization

/// Writes the keys of a spec that are missing from a real group, with progress on standard error.
final class KeyFill: Sendable {
  private struct State {
    var present = 0
    var written = 0
    var hasFailed = false
    var line = StatusLine(isTerminal: isatty(STDERR_FILENO) == 1)
  }

  private let total: Int
  private let state = Mutex(State())

  init(of total: Int) { self.total = total }

  /// Runs the clients that write the keys, and returns whether all keys exist.
  func run(
    _ clients: SiteClients, by generator: LoadGenerator, _ interruption: Interruption
  ) async throws(NodeStartError) -> Bool {
    let began = MonotonicClock.now
    var watch: Task<Void, Never>?
    defer { watch?.cancel() }
    try await generator.run(clients, for: .zero, seed: 0) { handle in
      watch = interruption.watch(handle)
    } hear: { command in
      self.reportProgress(KeyFilling.progress(of: command), after: (MonotonicClock.now - began).seconds)
    } observe: { record in
      if record.outcome != .ok { self.state.withLock { $0.hasFailed = true } }
    }
    return state.withLock { state in
      StandardError.write(state.line.clear())
      if state.written > 0 { StandardError.write("wrote \(Render.count(state.written)) keys that were missing\n") }
      return !state.hasFailed && state.present == total
    }
  }

  private func reportProgress(_ progress: (present: Int, written: Int), after seconds: Double) {
    state.withLock { state in
      state.present += progress.present
      state.written += progress.written
      let present = state.present
      StandardError.write(
        state.line.update(wallSeconds: seconds) {
          "before the load: \(Render.count(present)) of \(Render.count(total)) keys"
        })
    }
  }
}

extension Interruption {
  /// Stops a load when the run is interrupted. Cancel the returned task once the load is over.
  func watch(_ load: LoadHandle, stopped: @escaping @Sendable () -> Void = {}) -> Task<Void, Never> {
    Task.detached {
      while !Task.isCancelled, !self.wasAsked { try? await Task.sleep(for: .milliseconds(100)) }
      if self.wasAsked {
        load.stop()
        stopped()
      }
    }
  }
}
