import Raft
import RaftKeyValue
import RaftWorkload
import Testing

@testable import RaftVerification

@Suite("Histories of large values")
struct LargeValueTests {
  private static func padded(_ head: String, _ dots: Int, _ tail: String = "") -> Value {
    Array(head.utf8) + Value(repeating: ValuePadding.dot, count: dots) + tail.utf8
  }

  /// A put, an append and a read that returns `seen`, one after the other.
  private func history(reading seen: Value) -> History {
    let key = Key("k")
    let steps: [(Operation, OperationResult)] = [
      (.put(key, Self.padded("1.1;", 100_000)), .stored),
      (.append(key, Array("1.2;".utf8)), .appended(length: 100_008)),
      (.get(key), .value(seen)),
    ]
    var history = History()
    for (place, step) in steps.enumerated() {
      history.append(
        step.0, client: ClientID(1), sequence: SequenceNumber(UInt64(place + 1)),
        invoked: Instant(nanoseconds: Int64(place * 10)), returned: Instant(nanoseconds: Int64(place * 10 + 5)),
        outcome: .ok(step.1))
    }
    return history
  }

  @Test("Padding takes no memory, and every wrong byte is still a violation")
  func exactness() {
    let right = Self.padded("1.1;", 100_000, "1.2;")
    let kept = history(reading: right)
    #expect(kept.values.strings.allSatisfy { $0.count < 1_100 })
    #expect(LinearizabilityChecker().check(kept).verdict == .linearizable)
    var flipped = right
    flipped[50_000] = 0
    let wrong = [
      flipped, Self.padded("1.1;", 100_000), Self.padded("1.1;", 99_999, "1.2;"), Self.padded("2.1;", 100_000, "1.2;"),
      ValuePadding.compacted(right),
    ]
    for value in wrong {
      guard case .violation = LinearizabilityChecker().check(history(reading: value)).verdict else {
        Issue.record("accepted a wrong value of \(value.count) bytes")
        continue
      }
    }
  }

  @Test("Padding is found at any offset and restored exactly", arguments: [0, 1, 511, 512, 513])
  func roundTrip(offset: Int) {
    for dots in [511, 1_023, 1_024, 1_025, 1_070, 5_000] {
      for tail in ["", "x", "x" + String(repeating: ".", count: 900)] {
        let value = Self.padded(String(repeating: "h", count: offset), dots, tail)
        #expect(ValuePadding.range(in: value) == (dots < 1_024 ? nil : offset..<offset + dots))
        #expect(ValuePadding.expanded(ValuePadding.compacted(value)) == value)
      }
    }
  }
}
