import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite struct SnapshotSizeTests {
  @Test(
    "The estimate for prepared keys is within 2 % of the encoded snapshot of a store that really holds them",
    arguments: [100...100, 1_000...1_000, 200...2_000])
  func estimate(sizes: ClosedRange<Int>) {
    let keys = PreparedKeys([PreparedKeys.Run(prefix: "user", numbers: 0..<3_000, content: .text(sizes))])
    var (prepared, real) = (Store(prepared: keys), Store())
    for place in 0..<keys.count { real.set(keys.entry(at: place).key, keys.entry(at: place).value) }
    func compare() {
      let encoded = Double(real.snapshot().reduce(0) { $0 + $1.count })
      #expect(abs(Double(prepared.estimatedSnapshotBytes) / encoded - 1) < 0.02)
      #expect(abs(Double(real.estimatedSnapshotBytes) / encoded - 1) < 0.02)
    }
    compare()
    let value = Value(repeating: 1, count: 3 * sizes.upperBound)
    for place in 0..<1_500 {
      let key = keys.entry(at: place).key
      let operations: [Operation] = [
        .put(key, value), .delete(key), .append(key, value), .put(Key(Array("new\(place)".utf8)), value),
      ]
      // Each key gets two of them, in all combinations.
      for operation in [operations[place % 4], operations[place / 4 % 4]] {
        _ = prepared.execute(operation)
        _ = real.execute(operation)
      }
    }
    compare()
  }
}
