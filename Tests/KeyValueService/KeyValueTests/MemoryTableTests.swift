import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("In-memory tables") struct MemoryTableTests {
  /// Keys that mostly differ only more than eight bytes past their common prefix, or only in length.
  func key(_ random: inout RandomSource) -> Key {
    let number = random.next(below: 3_000)
    switch number % 4 {
    case 0: return Key("key:" + String(repeating: "0", count: Int(number / 4 % 40)))
    case 1: return Key("key:\(1_000_000_000_000 + number)")
    default: return Key("key:\(number)")
    }
  }

  @Test("Keys are sorted correctly with long common prefixes and trailing zeros")
  func order() {
    var random = RandomSource(seed: 1)
    var (table, keys) = (MemoryTable(), Set<Key>())
    for _ in 0..<5_000 {
      let stem = [UInt8](repeating: random.nextBool(probability: 0.5) ? 0 : 255, count: Int(random.next(below: 24)))
      let key = Key(stem + random.bytes(upTo: 4).map { $0 % 3 })
      keys.insert(key)
      _ = table.set(key, [], hash: 0)
    }
    #expect(table.sortedKeys { _ in true } == keys.sorted())
    #expect(MemoryTable().sortedKeys { _ in true } == [])
  }

  @Test("A table that has grown has at most three slots per key")
  func room() {
    var table = MemoryTable()
    for number in 1...40_000 {
      _ = table.set(Key("key:\(number)"), [], hash: 0)
      if number % 5_000 == 0 { #expect(table.parts.reduce(0) { $0 + $1.slots.count } <= 3 * number) }
    }
  }

  @Test("A table of many parts behaves like a dictionary, and its copies stay unchanged", arguments: 1...4)
  func model(seed: Int) {
    var random = RandomSource(seed: UInt64(seed))
    var (table, model) = (MemoryTable(), [Key: Value]())
    var copies: [(table: MemoryTable, model: [Key: Value])] = []
    for step in 0..<40_000 {
      let key = key(&random)
      let value = random.bytes(upTo: 3)
      // It grows, then shrinks, then grows again.
      let removes = (step / 10_000) % 2 == 1
      switch random.next(below: 8) {
      case 0...(removes ? 5 : 0):
        #expect((table.remove(key) != nil) == (model.removeValue(forKey: key) != nil))
      case 6:
        if case .appended(let length, _, let new) = table.append(value, to: key, upTo: 9) {
          model[key]!.append(contentsOf: value)
          #expect(length == model[key]!.count && new == Store.entryHash(key, model[key]!))
        } else {
          #expect(model[key].map { $0.count + value.count > 9 } ?? true)
        }
      default:
        let old = model.updateValue(value, forKey: key)
        let hash = table.set(key, value, hash: Store.entryHash(key, value))
        #expect(hash == old.map { Store.entryHash(key, $0) })
      }
      #expect(table.count == model.count && table.value(of: key) == model[key])
      if step % 5_000 == 0 { copies.append((table, model)) }
    }
    for (table, model) in copies + [(table, model)] {
      let entries = Array(IteratorSequence(table.inOrder()))
      #expect(entries.map(\.key) == model.keys.sorted())
      #expect(entries.allSatisfy { model[$0.key] == $0.value })
      #expect(table.sortedKeys { $0.bytes.count < 9 } == model.keys.filter { $0.bytes.count < 9 }.sorted())
    }
  }
}
