import Foundation
import Raft
import RaftBase
import Synchronization

/// One execution of a trial: all seeds on several threads, the cheap checks first.
final class TrialRun<Machine: StateMachine>: Sendable {
  private let trial: RaftTrial<Machine>
  private let seeds: ClosedRange<UInt64>
  private let state = Mutex(State())

  private struct State {
    /// The next unclaimed seed; nil when none is left.
    var next: UInt64?
    var failure: TrialFailure?
    var summary = TrialSummary()
    var isCancelled = false
  }

  init(trial: RaftTrial<Machine>, seeds: ClosedRange<UInt64>) {
    self.trial = trial
    self.seeds = seeds
  }

  func cancel() { state.withLock { $0.isCancelled = true } }

  func execute() throws -> TrialSummary {
    let clock = ContinuousClock()
    let began = clock.now
    let earlier = trial.direct.transcript(of: seeds.lowerBound)
    try runAll { [trial] seed, summary in
      summary.seeds += 1
      return trial.direct.run(seed: seed)
    }
    if trial.runsGroups {
      do {
        try runAll { [trial] seed, summary in trial.group.run(seed: seed, &summary) }
      } catch let failure as TrialFailure {
        // The failure may come from reading a clock with one-second resolution that happened to tick.
        waitForClocks(since: began)
        throw trial.direct.compare(earlier, seed: seeds.lowerBound) ?? failure
      }
    }
    waitForClocks(since: began)
    if let failure = trial.direct.compare(earlier, seed: seeds.lowerBound) { throw failure }
    return state.withLock { $0.summary }
  }

  /// Waits until just over a second has passed since `began`, so that a clock with one-second resolution has ticked.
  private func waitForClocks(since began: ContinuousClock.Instant) {
    let passed = ContinuousClock().now - began
    let left = Duration.milliseconds(1_050) - passed
    if left > .zero { Thread.sleep(forTimeInterval: left / .seconds(1)) }
  }

  /// Runs the seeds in order. Seeds below a failing one still finish, so that the lowest failing seed is thrown.
  private func runAll(_ run: @escaping @Sendable (UInt64, inout TrialSummary) -> TrialFailure?) throws {
    state.withLock { $0.next = seeds.lowerBound }
    Workers.run(trial.threads) { [self] _ in
      var summary = TrialSummary()
      while let chunk = nextChunk() {
        for seed in chunk {
          guard let failure = run(seed, &summary) else { continue }
          state.withLock { state in
            if state.failure.map({ seed < $0.seed }) ?? true { state.failure = failure }
          }
          break
        }
      }
      state.withLock { $0.summary.add(summary) }
    }
    try state.withLock { state in
      if let failure = state.failure { throw failure }
      if state.isCancelled { throw CancellationError() }
    }
  }

  private func nextChunk() -> ClosedRange<UInt64>? {
    state.withLock { state in
      guard let first = state.next, state.failure == nil, !state.isCancelled else { return nil }
      let last = seeds.upperBound - first < 8 ? seeds.upperBound : first + 7
      state.next = last == seeds.upperBound ? nil : last + 1
      return first...last
    }
  }
}
