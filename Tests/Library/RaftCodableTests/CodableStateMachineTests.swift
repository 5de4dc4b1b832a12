import Raft
import RaftCodable
import Testing

/// Counts votes by name.
private struct Tally: CodableStateMachine {
  var votes: [String: Int] = [:]

  mutating func apply(_ name: String) -> Int {
    votes[name, default: 0] += 1
    return votes[name]!
  }
  func answer(_ name: String) -> Int? { votes[name] }
}

@Suite("Codable state machines")
struct CodableStateMachineTests {
  @Test("They return encoded replies") func answers() {
    var tally = Tally()
    #expect(Tally.decodeReply(tally.apply(Tally.encode("ann"))) == 1)
    #expect(Tally.decodeReply(tally.apply(Tally.encode("ann"))) == 2)
    #expect(Tally.decodeAnswer(tally.answer(Tally.encodeQuery("ann"))) == .some(2))
    #expect(Tally.decodeAnswer(tally.answer(Tally.encodeQuery("bob"))) == .some(nil))
  }

  @Test("An undecodable command leaves them unchanged") func nonsense() {
    var tally = Tally()
    let answer: [UInt8] = tally.apply([1, 2, 3])
    #expect(Tally.decodeReply(answer) == nil)
    #expect(tally.votes.isEmpty)
  }

  @Test("Equal states give equal snapshots, regardless of history") func snapshots() throws {
    var (first, second) = (Tally(), Tally())
    let names = (0..<200).map { "name \($0)" }
    for name in names { _ = first.apply(Tally.encode(name)) }
    for name in names.reversed() { _ = second.apply(Tally.encode(name)) }
    #expect(first.snapshot() == second.snapshot())
    var restored = Tally()
    for part in first.snapshot() { try restored.restore(part) }
    #expect(restored.votes == first.votes)
  }
}
