import RaftBase
import RaftSimulation
import Synchronization

/// How quickly the checkers detect a mutant: from each of several starting seeds, runs seeds until one fails.
package struct MutantTrial: Sendable {
  package var variant: FuzzMutant
  package var starts: [Start]

  /// The result for one starting seed.
  package struct Start: Sendable, Hashable {
    /// The first seed.
    package var first: UInt64
    /// How many seeds were run, the one that failed included.
    package var seeds: Int
    /// The property that the last seed broke; nil when none was broken within the bound.
    package var caughtBy: String?
  }

  /// Whether the mutant was detected from every starting seed.
  package var isCaught: Bool { starts.allSatisfy { $0.caughtBy != nil } }

  /// The upper median, over the starts, of the number of seeds needed. A start that found nothing counts as its bound.
  package var medianSeeds: Int {
    let sorted = starts.map(\.seeds).sorted()
    return sorted.isEmpty ? 0 : sorted[sorted.count / 2]
  }

  /// The properties that caught it, the most frequent first.
  package var caughtBy: [String] {
    var counts: [(property: String, count: Int)] = []
    for property in starts.compactMap(\.caughtBy) {
      if let place = counts.firstIndex(where: { $0.property == property }) {
        counts[place].count += 1
      } else {
        counts.append((property, 1))
      }
    }
    return counts.sorted { $0.count != $1.count ? $0.count > $1.count : $0.property < $1.property }.map(\.property)
  }
}

/// Trials of several mutants, and of the correct build on the same seeds.
package struct MutantTrials: Sendable {
  package var variants: [FuzzMutant]
  /// The number of starting seeds per mutant.
  package var starts = 5
  /// How many seeds are run from a start at most.
  package var mostSeeds = 50_000
  /// The number of worker threads.
  package var jobs = 1

  /// The distance between two starting seeds.
  static let stride: UInt64 = 1_000_000

  package struct Result: Sendable {
    /// One trial per mutant, in order.
    package var trials: [MutantTrial] = []
    /// The results of the correct build on every seed that any mutant was run on.
    package var correct: [FuzzReport] = []
    /// Whether all trials ended.
    package var isComplete = true

    /// Whether every mutant was caught and the correct build violated no property.
    package var isGood: Bool {
      isComplete && trials.allSatisfy(\.isCaught) && correct.allSatisfy { $0.failureCount == 0 }
    }
  }

  package init(variants: [FuzzMutant]) { self.variants = variants }

  /// Runs all trials. Worker threads call `began` with their index, the seed that they start and the mutant. `progress`
  /// receives each completed trial, and `shouldStop` is polled periodically. An interrupted trial is omitted.
  package func run(
    began: @escaping @Sendable (_ job: Int, _ seed: UInt64, _ variant: FuzzMutant) -> Void = { _, _, _ in },
    progress: (MutantTrial) -> Void = { _ in }, shouldStop: @escaping @Sendable () -> Bool = { false }
  ) -> Result {
    var result = Result()
    for variant in variants where !shouldStop() {
      let trial = trial(of: variant, began, shouldStop)
      if shouldStop(), !trial.isCaught { break }
      progress(trial)
      result.trials.append(trial)
    }
    for profile in FuzzProfile.selectable where !shouldStop() {
      // For each start, the longest range of seeds that any mutant needed covers those of the others.
      let trials = result.trials.filter { $0.variant.profile == profile }
      for start in 0..<starts where !shouldStop() {
        let seeds = trials.map { $0.starts[start].seeds }.max() ?? 0
        guard seeds > 0 else { continue }
        let first = MutantTrials.first(of: start)
        let campaign = FuzzCampaign(seeds: first...(first + UInt64(seeds) - 1), profile: profile, jobs: jobs)
        result.correct.append(campaign.run(shouldStop: { _ in shouldStop() }))
      }
    }
    result.isComplete = !shouldStop()
    return result
  }

  private static func first(of start: Int) -> UInt64 { 1 + UInt64(start) * stride }

  private func trial(
    of variant: FuzzMutant, _ began: @escaping @Sendable (Int, UInt64, FuzzMutant) -> Void,
    _ shouldStop: @escaping @Sendable () -> Bool
  ) -> MutantTrial {
    let shared = Shared(starts: starts)
    Workers.run(min(jobs, starts)) { job in
      while true {
        guard let start = shared.next() else { return }
        let outcome = search(
          variant, from: MutantTrials.first(of: start), began: { began(job, $0, variant) }, shouldStop)
        shared.found.withLock { $0[start] = outcome }
      }
    }
    return MutantTrial(variant: variant, starts: shared.found.withLock { $0.compactMap { $0 } })
  }

  /// What the threads share.
  private final class Shared: Sendable {
    let found: Mutex<[MutantTrial.Start?]>
    private let cursor = Mutex(0)
    private let starts: Int

    init(starts: Int) {
      self.starts = starts
      found = Mutex(Array(repeating: nil, count: starts))
    }

    /// The next unclaimed start.
    func next() -> Int? {
      cursor.withLock { cursor in
        guard cursor < starts else { return nil }
        defer { cursor += 1 }
        return cursor
      }
    }
  }

  private func search(
    _ variant: FuzzMutant, from first: UInt64, began: (UInt64) -> Void, _ shouldStop: () -> Bool
  ) -> MutantTrial.Start {
    for count in 1...mostSeeds {
      began(first + UInt64(count - 1))
      let outcome = FuzzCampaign.runSeed(first + UInt64(count - 1), variant.profile, variant)
      if let failure = outcome.failure {
        return MutantTrial.Start(first: first, seeds: count, caughtBy: failure.property)
      }
      if shouldStop() { return MutantTrial.Start(first: first, seeds: count, caughtBy: nil) }
    }
    return MutantTrial.Start(first: first, seeds: mostSeeds, caughtBy: nil)
  }
}
