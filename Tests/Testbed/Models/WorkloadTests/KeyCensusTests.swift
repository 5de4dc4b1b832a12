import Raft
import Testing

@testable import RaftWorkload

struct KeyCensusTests {
  /// The reference draws every write.
  @Test(arguments: [(0.0, 1.0, 0.0), (1, 1, 0), (1, 1, 2), (0, 1, 3), (1, 0, 0)])
  func itCountsTheKeysThatDrawnWritesLeave(inserts: Double, deletes: Double, updates: Double) {
    let weights: [(kind: OperationKind, weight: Double)] = [(.insert, inserts), (.delete, deletes), (.update, updates)]
    let mix = OperationMix(name: "writes", weights: weights.filter { $0.weight > 0 })
    var (exists, random) = ([Bool](repeating: true, count: 20_000), RandomSource(seed: 1))
    var census = KeyCensus(initialKeys: exists.count)
    for _ in 0..<3 {
      for _ in 0..<10_000 {
        let kind = mix.draw(&random)
        if kind == .insert {
          exists.append(true)
        } else {
          exists[Int(random.next(below: UInt64(exists.count)))] = kind == .update
        }
      }
      census.advance(writes: 10_000, of: phase(mix, keyCount: 20_000))
      #expect(abs(census.existingKeys / Double(exists.count { $0 }) - 1) < 0.03)
    }
  }
}
