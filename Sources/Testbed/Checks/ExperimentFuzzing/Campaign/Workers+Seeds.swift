import RaftBase
import Synchronization

extension Workers {
  /// The results of the seeds, in their order. Before each seed, `shouldStop` gets the number that are finished.
  static func map<Result: Sendable>(
    _ seeds: ClosedRange<UInt64>, jobs: Int, shouldStop: @escaping @Sendable (Int) -> Bool,
    _ body: @escaping @Sendable (UInt64) -> Result
  ) -> [Result] {
    let shared = Mutex((seeds: seeds.makeIterator(), results: [UInt64: Result]()))
    run(jobs) { _ in
      while let seed = shared.withLock({ shouldStop($0.results.count) ? nil : $0.seeds.next() }) {
        let result = body(seed)
        shared.withLock { $0.results[seed] = result }
      }
    }
    return shared.withLock { $0.results }.sorted { $0.key < $1.key }.map(\.value)
  }
}
