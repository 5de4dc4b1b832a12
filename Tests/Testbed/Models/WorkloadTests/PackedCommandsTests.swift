import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import Testing

@testable import RaftWorkload

@Suite struct PackedCommandsTests {
  @Test func everyKindOfCommandRoundTrips() {
    var reply = Reply()
    reply.error("ERR no")
    let (key, value) = (Key("user1"), Value(repeating: 0xFF, count: 300))
    let keys = NonEmpty([key, Key([])])!
    let operations: [Operation] = [
      .get(key), .put(key, value), .delete(key), .compareAndSwap(key, expected: nil, new: []),
      .increment(key, by: .min),
      .append(key, value), .exchange(key, value, .ifPresent), .length(key), .getMany(keys), .countPresent(keys),
      .putMany(NonEmpty([KeyedValue(key, value)])!), .deleteMany(keys), .machine(.ask(value)),
      .transaction(Transaction(Transaction.Call(.get, [key.bytes]), seed: 0)),
    ]
    let results: [OperationResult] = [
      .value(nil), .value([]), .value(value), .stored, .deleted(existed: true), .swapped(false, found: value),
      .incremented(-1), .appended(length: 7), .refused(.overflow), .exchanged(true, old: nil), .length(8),
      .values([nil, value]), .present(2), .removed(1), .machine(value), .reply(reply),
    ]
    var packed = PackedCommands()
    var all: [CommandRecord] = []
    for operation in operations {
      let outcomes: [CommandRecord.Outcome] = [.failed] + results.map { .ok($0) } + [.unknown]
      let records = outcomes.enumerated().map { place, outcome in
        let number = all.count + place
        return CommandRecord(
          client: ClientID(UInt64(number)), sequence: SequenceNumber(UInt64(number + 1)), site: SiteID(UInt16(place)),
          operation: operation, consistency: ReadConsistency.allCases[number % 3],
          started: Instant(nanoseconds: Int64(number + 2)), ended: Instant(nanoseconds: Int64(number + 3)),
          server: place == 0 ? nil : NodeID(UInt32(place + 1)), role: place == 0 ? nil : .observer,
          attempts: number + 4,
          outcome: outcome)
      }
      packed.append(contentsOf: ContiguousArray(records))
      all += records
    }
    #expect(Array(packed) == all)
    #expect(packed.size > operations.count * 4 * value.count)
    #expect(Array(PackedCommands(roomFor: packed)).isEmpty)
  }
}
