import Raft
import RaftBase
import RaftSimulation
import Synchronization

/// The protocol fuzzer (deterministic simulation testing): runs many seeds of one profile on several threads.
///
/// Which thread runs a seed has no influence on what the seed does, nor on the result of a campaign that runs all seeds.
package struct FuzzCampaign: Sendable {
  /// The seeds to run.
  package var seeds: ClosedRange<UInt64>
  /// The profile from which plans are drawn.
  package var profile: FuzzProfile
  /// The mutant to run; nil for the correct build.
  package var variant: FuzzMutant?
  /// The number of worker threads.
  package var jobs = 1
  /// No more seeds are started after this many failures.
  package var mostFailures = 10

  package struct Progress: Sendable {
    /// The number of completed seeds.
    package var seeds: Int
    /// Of those, how many broke a property.
    package var failures: Int
    /// The last seed known to have failed.
    package var lastFailure: UInt64?

    package init(seeds: Int, failures: Int, lastFailure: UInt64? = nil) {
      self.seeds = seeds
      self.failures = failures
      self.lastFailure = lastFailure
    }
  }

  package init(seeds: ClosedRange<UInt64>, profile: FuzzProfile, variant: FuzzMutant? = nil, jobs: Int = 1) {
    self.seeds = seeds
    self.profile = profile
    self.variant = variant
    self.jobs = max(1, jobs)
  }

  /// Runs the seeds in order until all are done, too many have failed, or `shouldStop` returns true. Seeds that have
  /// started run to completion.
  ///
  /// Both closures are called on the worker threads: `began` with the thread's index and the seed that it starts,
  /// `shouldStop` periodically with the progress so far.
  package func run(
    began: @escaping @Sendable (_ job: Int, _ seed: UInt64) -> Void = { _, _ in },
    shouldStop: @escaping @Sendable (Progress) -> Bool = { _ in false }
  ) -> FuzzReport {
    let shared = Shared(first: seeds.lowerBound, report: FuzzReport(profile: profile, variant: variant))
    let (last, profile, variant, mostFailures) = (seeds.upperBound, profile, variant, mostFailures)
    Workers.run(jobs) { job in
      var local = FuzzReport(profile: profile, variant: variant)
      while let chunk = shared.next(through: last, mostFailures: mostFailures, shouldStop) {
        for seed in chunk {
          began(job, seed)
          local.add(FuzzCampaign.runSeed(seed, profile, variant))
        }
        shared.add(local)
        local = FuzzReport(profile: profile, variant: variant)
      }
    }
    return shared.report.withLock { report in
      report.failures.sort { $0.seed < $1.seed }
      return report
    }
  }

  /// Runs one seed; a plan that cannot be drawn or set up is a failure like any other.
  static func runSeed(
    _ seed: UInt64, _ profile: FuzzProfile, _ variant: FuzzMutant?
  ) -> FuzzOutcome {
    if profile == .manyGroups {
      return ManyGroupsRun(ManyGroupsPlan(seed: seed), mutant: variant?.multiGroupMutant).execute()
    }
    do {
      return try FuzzRun.make(FuzzPlan.draw(seed: seed, profile: profile), variant: variant).execute()
    } catch {
      return FuzzOutcome(
        seed: seed, failure: FuzzFailure(property: "a plan can be set up", details: ["\(error)"], at: .zero),
        coverage: Coverage(), events: 0, virtual: .zero, fingerprint: 0, timeline: nil)
    }
  }

  /// What the threads share.
  private final class Shared: Sendable {
    let cursor: Mutex<UInt64?>
    let report: Mutex<FuzzReport>

    init(first: UInt64, report: FuzzReport) {
      cursor = Mutex(first)
      self.report = Mutex(report)
    }

    /// The next few seeds.
    func next(
      through last: UInt64, mostFailures: Int, _ shouldStop: (Progress) -> Bool
    ) -> ClosedRange<UInt64>? {
      let progress = report.withLock {
        Progress(seeds: $0.seeds, failures: $0.failureCount, lastFailure: $0.failures.last?.seed)
      }
      if progress.failures >= mostFailures || shouldStop(progress) { return nil }
      return cursor.withLock { cursor in
        guard let first = cursor, first <= last else { return nil }
        let end = last - first < 16 ? last : first + 15
        cursor = end == .max ? nil : end + 1
        return first...end
      }
    }

    func add(_ part: FuzzReport) { report.withLock { $0.add(part) } }
  }
}

/// The result of a campaign.
package struct FuzzReport: Sendable {
  /// The profile from which plans were drawn.
  package let profile: FuzzProfile
  /// The mutant that was run; nil for the correct build.
  package let variant: FuzzMutant?
  /// The number of completed seeds.
  package private(set) var seeds = 0
  /// How many simulated events took place.
  package private(set) var events: UInt64 = 0
  /// How much virtual time passed in all runs together.
  package private(set) var virtual = TimeSpan.zero
  /// The combined coverage of all runs.
  package private(set) var coverage = Coverage()
  /// The seeds that broke a property, in order.
  package internal(set) var failures: [FuzzOutcome] = []
  /// How many seeds broke a property.
  package private(set) var failureCount = 0
  /// A sum over the fingerprints of all runs: equal for equal campaigns, however many threads ran them.
  package private(set) var fingerprint: UInt64 = 0

  /// The coverage items that no seed reached although the profile can produce them.
  package var unreached: [Coverage.Item] { coverage.missing.filter { $0.isReachable(in: profile) } }

  mutating func add(_ outcome: FuzzOutcome) {
    seeds += 1
    events += outcome.events
    virtual = virtual + outcome.virtual
    coverage.add(outcome.coverage)
    fingerprint &+= RandomSource.mix(outcome.fingerprint ^ RandomSource.mix(outcome.seed))
    if outcome.failure != nil {
      failureCount += 1
      failures.append(outcome)
    }
  }

  mutating func add(_ part: FuzzReport) {
    seeds += part.seeds
    events += part.events
    virtual = virtual + part.virtual
    coverage.add(part.coverage)
    fingerprint &+= part.fingerprint
    failures += part.failures
    failureCount += part.failureCount
  }
}
