import Raft
import RaftKeyValue
import RaftWorkload
import Testing

@testable import RaftVerification

@Test("The replicated store does what the checker's model says")
func storeAgreesWithModel() {
  let k = Key("k")
  let values: [Value] = ["", "-", "-0", "007", "-9223372036854775808", "9223372036854775807", "12a", "1"].map {
    Array($0.utf8)
  }
  var random = RandomSource(seed: 5)
  var store = Store()
  var model = RegisterModel()
  var differences = 0
  for sequence in 1...3_000 as ClosedRange<UInt64> {
    func value() -> Value { values[Int(random.next(below: UInt64(values.count)))] }
    let operation: RaftKeyValue.Operation =
      switch random.next(below: 6) {
      case 0: .get(k)
      case 1: .put(k, value())
      case 2: .delete(k)
      case 3: .compareAndSwap(k, expected: random.next(below: 4) == 0 ? nil : value(), new: value())
      case 4: .increment(k, by: random.next(below: 4) == 0 ? .max : -1)
      default: .append(k, value())
      }
    let command = Command(client: ClientID(1), sequence: SequenceNumber(sequence), operation: operation)
    let result = store.apply(command, at: LogIndex(sequence)).result
    if result != model.execute(operation) || store.read(k) != model.value { differences += 1 }
  }
  #expect(differences == 0)
}
