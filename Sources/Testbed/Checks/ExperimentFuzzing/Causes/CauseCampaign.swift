import RaftBase

/// How often `eraft explain` names a planted cause.
package struct CauseCampaign: Sendable {
  package static let requiredPercent = 95

  /// By seed.
  package let trials: [CauseTrial]

  /// `shouldStop` is called on the worker threads with the number of finished seeds, before each seed.
  package static func run(
    seeds: ClosedRange<UInt64>, jobs: Int, shouldStop: @escaping @Sendable (Int) -> Bool = { _ in false }
  ) -> CauseCampaign {
    CauseCampaign(trials: Workers.map(seeds, jobs: jobs, shouldStop: shouldStop) { CauseTrial(seed: $0) })
  }

  /// The verdicts for one cause, or for all.
  package func count(_ cause: PlantedCause? = nil) -> (named: Int, missed: Int, skipped: Int) {
    let verdicts = trials.filter { cause == nil || $0.cause == cause }.map(\.verdict)
    let (named, skipped) = (verdicts.count { $0 == .named }, verdicts.count { $0 == .noEffect })
    return (named, verdicts.count - named - skipped, skipped)
  }

  /// A campaign that skips most seeds shows nothing.
  package var holds: Bool {
    let (named, missed, skipped) = count()
    return named * 100 >= (named + missed) * Self.requiredPercent && skipped <= named + missed
  }
}
