import RaftBase
import Synchronization

/// The experiment fuzzer: runs and checks the random specs of many seeds, on several threads.
package struct ExperimentCampaign: Sendable {
  package struct Report: Sendable {
    package fileprivate(set) var seeds = 0
    package fileprivate(set) var runs = 0
    /// For how many specs each property applied and held.
    package fileprivate(set) var held: [ExperimentProperty: Int] = [:]
    /// By seed; at most one for each.
    package fileprivate(set) var failures: [ExperimentFailure] = []
  }

  package let seeds: ClosedRange<UInt64>
  package let mutant: ExperimentMutant?
  package let properties: [ExperimentProperty]
  package let jobs: Int

  /// By default it checks all properties, or the one that is to catch the mutant.
  package init(
    seeds: ClosedRange<UInt64>, mutant: ExperimentMutant? = nil, property: ExperimentProperty? = nil, jobs: Int = 1
  ) {
    (self.seeds, self.mutant, self.jobs) = (seeds, mutant, jobs)
    properties = (property ?? mutant?.property).map { [$0] } ?? ExperimentProperty.allCases
  }

  /// Both closures are called on the worker threads, before each seed.
  package func run(
    began: @escaping @Sendable (_ job: Int, _ seed: UInt64) -> Void = { _, _ in },
    shouldStop: @escaping @Sendable (Report) -> Bool = { _ in false }
  ) -> Report {
    let shared = Mutex((seeds: seeds.makeIterator(), report: Report()))
    Workers.run(jobs) { job in
      while let seed = shared.withLock({ shouldStop($0.report) ? nil : $0.seeds.next() }) {
        began(job, seed)
        let part = check(seed)
        shared.withLock {
          $0.report.seeds += 1
          $0.report.runs += part.runs
          $0.report.held.merge(part.held, uniquingKeysWith: +)
          $0.report.failures += part.failures
        }
      }
    }
    var report = shared.withLock { $0.report }
    report.failures.sort { $0.seed < $1.seed }
    return report
  }

  private func check(_ seed: UInt64) -> Report {
    let trial = Trial(SpecGenerator.draft(seed: seed), mutant: mutant)
    var report = Report()
    for property in properties where report.failures.isEmpty {
      switch property.result(of: trial) {
      case .success(let applies): if applies { report.held[property] = 1 }
      case .failure(let violation):
        report.failures = [
          ExperimentFailure(seed: seed, property: property, mutant: mutant, draft: trial.draft, violation: violation)
        ]
      }
    }
    report.runs = trial.runCount
    return report
  }
}
