import RaftBase
import RaftTraces
import Synchronization

/// How often sampled runs cover the plain run. It is a property of many specs, since any one may miss by chance.
package struct IntervalCoverage: Sendable {
  /// For each metric, this percentage of pairs must be covered.
  package static let requiredPercent = 90

  package struct Count: Sendable {
    package let pairs: Int
    package let covered: Int
  }

  /// By seed.
  package internal(set) var pairs: [SampledPair] = []
  /// Why a seed has no pair.
  package private(set) var errors: [UInt64: String] = [:]

  /// `shouldStop` is called on the worker threads with the number of finished seeds, before each seed.
  package static func measure(
    seeds: ClosedRange<UInt64>, jobs: Int, shouldStop: @escaping @Sendable (Int) -> Bool = { _ in false }
  ) -> IntervalCoverage {
    let shared = Mutex((seeds: seeds.makeIterator(), coverage: IntervalCoverage()))
    Workers.run(jobs) { _ in
      while let seed = shared.withLock({ shouldStop($0.coverage.pairs.count) ? nil : $0.seeds.next() }) {
        do {
          let pair = try SampledPair.run(seed: seed)
          shared.withLock { $0.coverage.pairs.append(pair) }
        } catch {
          shared.withLock { $0.coverage.errors[seed] = "\(error)" }
        }
      }
    }
    var coverage = shared.withLock { $0.coverage }
    coverage.pairs.sort { $0.seed < $1.seed }
    return coverage
  }

  package func count(_ metric: EstimatedMetric) -> Count {
    let compared = pairs.compactMap { $0.comparisons[metric] }
    return Count(pairs: compared.count, covered: compared.count(where: \.isCovered))
  }

  package var holds: Bool {
    errors.isEmpty && !pairs.contains(where: \.isCostOff)
      && SampledPair.metrics.map(count).allSatisfy { $0.covered * 100 >= $0.pairs * Self.requiredPercent }
  }
}
