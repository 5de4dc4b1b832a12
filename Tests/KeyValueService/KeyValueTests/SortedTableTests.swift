import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Sorted tables")
struct SortedTableTests {
  @Test("A table holds what was set, in order, and a copy is unaffected by later changes")
  func random() {
    for seed in 1...20 as ClosedRange<UInt64> {
      var random = RandomSource(seed: seed)
      var table = SortedTable()
      var model: [UInt64: [UInt8]] = [:]
      func name(_ number: UInt64) -> RecordName { .item(Int64(number), of: 7) }
      var copy: (table: SortedTable, model: [UInt64: [UInt8]])?
      for step in 0..<3_000 {
        let number = random.next(below: 900)
        if random.nextBool(probability: step < 1_500 ? 0.8 : 0.3) {
          let value = random.bytes(upTo: 3)
          let old = table.set(name(number), value, hash: number)
          #expect((old != nil) == (model[number] != nil))
          model[number] = value
        } else {
          #expect((table.remove(name(number)) != nil) == (model.removeValue(forKey: number) != nil))
        }
        if step == 1_000 { copy = (table, model) }
      }
      for (table, model) in [(table, model), copy!] {
        let sorted = model.keys.sorted()
        #expect(table.count == sorted.count)
        #expect(Array(IteratorSequence(table.inOrder())).map(\.name) == sorted.map(name))
        for number in 0..<900 as Range<UInt64> { #expect(table.value(of: name(number)) == model[number]) }
        let (low, high) = (random.next(below: 900), random.next(below: 900))
        let range = RecordRange(from: name(low), to: name(high))
        let within = sorted.filter { $0 >= low && $0 < high }
        #expect(table.count(in: range) == within.count)
        let skipped = Int(random.next(below: 300))
        for isBackwards in [false, true] {
          var seen: [RecordName] = []
          table.walk(range, backwards: isBackwards, skipping: skipped) { name, _ in
            seen.append(name)
            return seen.count < 100
          }
          let expected = (isBackwards ? within.reversed() : within).dropFirst(skipped).prefix(100)
          #expect(seen == expected.map(name))
        }
      }
    }
  }

  @Test("A list that grows at its front among other lists uses no more memory than one that grows at its end")
  func growth() {
    var table = SortedTable()
    for place in 0..<10_000 as Range<Int64> {
      _ = table.set(.item(-place, of: 2), [], hash: 0)
      _ = table.set(.item(place, of: 1), [], hash: 0)
      _ = table.set(.item(place, of: 3), [], hash: 0)
    }
    #expect(table.count == 30_000)
    #expect(table.partCount < 30_000 / 40)
  }

  @Test("Record names sort by list index, score and member")
  func order() {
    let scores = [-Double.infinity, -1e300, -2, -1e-300, 0, 1e-300, 1, 1.5, 2, 1e300, .infinity]
    for (lower, higher) in zip(scores, scores.dropFirst()) {
      #expect(RecordName.rank(lower, [9], of: 1) < RecordName.rank(higher, [], of: 1))
      #expect(RecordName.score(RecordName.ascending(lower)) == lower)
    }
    #expect(RecordName.ascending(-0.0) == RecordName.ascending(0.0))
    #expect(RecordName.item(-1, of: 1) < .item(0, of: 1) && RecordName.item(.min, of: 1) < .item(-1, of: 1))
    var random = RandomSource(seed: 3)
    for _ in 0..<2_000 {
      let (left, right) = (random.bytes(upTo: 20).map { $0 & 1 }, random.bytes(upTo: 20).map { $0 & 1 })
      #expect((RecordName(left) < RecordName(right)) == left.lexicographicallyPrecedes(right))
    }
  }
}
