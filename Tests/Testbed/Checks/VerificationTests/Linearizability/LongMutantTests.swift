import Raft
import RaftKeyValue
import RaftWorkload
import Testing

@testable import RaftVerification

@Test(
  "One wrong result is found in a history of hundreds of operations",
  arguments: [Corruption.readValue, .swapResult, .swapFound, .sum, .length, .existed, .refusal])
func quietCorruption(_ corruption: Corruption) {
  var (tried, caught) = (0, 0)
  for seed in 1...6 as ClosedRange<UInt64> {
    var random = RandomSource(seed: seed, stream: 21)
    let execution = Execution(
      operations: 500, clients: 6, keys: 6, sure: 5, distinct: seed % 2 == 0, random: &random)
    let records = execution.records()
    #expect(verdict(of: records) == .linearizable, "seed \(seed)")
    let ofKey = Dictionary(grouping: records.filter(\.matters), by: \.operation.key)
    let places = records.indices.dropFirst(records.count / 2).filter {
      records[$0].isDetermined(among: ofKey[records[$0].operation.key] ?? [])
    }
    let mutants = places.flatMap { place in
      corruption.outcomes(instead: records[place], in: records).filter { $0 != records[place].outcome }.prefix(3).map {
        records.with(place, $0)
      }
    }
    for mutant in mutants.suffix(5) {
      tried += 1
      if verdict(of: mutant).isViolation { caught += 1 }
    }
  }
  #expect(caught == tried)
  #expect(tried >= 12)
}

extension CommandRecord {
  /// Whether only one result is possible: no other operation on the key overlapped this one or the previous one, whose
  /// result gives the key's value at that time.
  fileprivate func isDetermined(among others: [CommandRecord]) -> Bool {
    guard matters, isQuiet(among: others) else { return false }
    guard let last = others.filter({ $0.precedes(self) }).max(by: { $0.ended < $1.ended }) else { return false }
    return last.isQuiet(among: others) && last.tellsTheValue
  }

  /// Operations are identified by their sequence numbers alone, which are unique within an execution.
  private func isQuiet(among others: [CommandRecord]) -> Bool {
    others.allSatisfy { $0.sequence == sequence || $0.precedes(self) || self.precedes($0) }
  }

  /// Whether the operation and its result together determine the key's value afterwards.
  private var tellsTheValue: Bool {
    guard case .ok(let result) = outcome else { return false }
    switch result {
    case .value, .stored, .deleted, .swapped, .incremented, .exchanged: return true
    case .appended, .refused, .length, .values, .present, .removed, .reply, .machine: return false
    }
  }
}
