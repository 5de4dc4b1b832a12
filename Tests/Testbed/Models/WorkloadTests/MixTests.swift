import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite("Mixes and values")
struct MixTests {
  @Test("Operation kinds occur in their stated proportions", arguments: OperationMix.presets.indices)
  func proportions(_ number: Int) {
    let mix = OperationMix.presets[number]
    #expect(OperationMix.named(mix.name) == mix)
    var random = RandomSource(seed: 11)
    var counts: [OperationKind: Int] = [:]
    for _ in 0..<10_000 { counts[mix.draw(&random), default: 0] += 1 }
    let total = mix.weights.reduce(0) { $0 + $1.weight }
    #expect(abs(total - 1) < 1e-9)
    for (kind, weight) in mix.weights {
      let expected = 10_000 * weight / total
      #expect(abs(Double(counts[kind] ?? 0) - expected) <= 4 * expected.squareRoot(), "\(mix.name) \(kind)")
    }
    #expect(counts.count == mix.weights.count)
  }

  @Test("YCSB's mixes have the published names and proportions")
  func ycsb() {
    let expected: [(String, [(OperationKind, Double)])] = [
      ("ycsb-a", [(.read, 0.5), (.update, 0.5)]), ("ycsb-b", [(.read, 0.95), (.update, 0.05)]),
      ("ycsb-c", [(.read, 1)]), ("ycsb-d", [(.read, 0.95), (.insert, 0.05)]),
      ("ycsb-e", [(.scan, 0.95), (.insert, 0.05)]), ("ycsb-f", [(.read, 0.5), (.readModifyWrite, 0.5)]),
    ]
    for (name, weights) in expected {
      #expect(OperationMix.named(name)?.weights.elementsEqual(weights) { $0 == $1 } == true, "\(name)")
    }
    #expect(OperationMix.named("ycsb-z") == nil)
    // The published core workloads: D asks for the latest keys, all others for zipfian ones; E scans 1 to 100 keys.
    for mix in OperationMix.presets {
      #expect(mix.usualKeys == (mix.name == "ycsb-d" ? .latest(theta: 0.99) : .zipfian(theta: 0.99)), "\(mix.name)")
    }
    #expect(ClientSettings().longestScan == 100)
  }

  @Test("Values have the requested size, and name their writer if they are long enough")
  func values() {
    var seen: Set<Value> = []
    var wrong = 0
    for client in 1...20 as ClosedRange<UInt64> {
      for sequence in 1...50 as ClosedRange<UInt64> {
        for size in [6, 12, 40] {
          let value = ValueMaker.value(ClientID(client), SequenceNumber(sequence), size: size)
          if value.count != size || !seen.insert(value).inserted { wrong += 1 }
        }
      }
    }
    #expect(wrong == 0)
    #expect(ValueMaker.value(ClientID(12), SequenceNumber(7), size: 8) == Array("12.7;...".utf8))
    #expect(ValueMaker.value(ClientID(12), SequenceNumber(7), size: 0) == [])
    #expect(ValueMaker.value(ClientID(.max), SequenceNumber(.max), size: 25).count == 25)
    var random = RandomSource(seed: 1)
    #expect(Set((0..<200).map { _ in ValueSize.uniform(3...5).draw(&random) }) == [3, 4, 5])
  }

  @Test("A mix of increments has keys of its own for counters")
  func counters() throws {
    var world = World(try clients([phase(.increments)], stop: .seconds(1)))
    world.run(until: .distantFuture, prompt)
    #expect(world.records.allSatisfy { $0.key.description.hasPrefix("count") })
  }
}
