import Foundation
import Raft
import RaftKeyValue

/// The cost of the state machine without consensus: applying commands from 64 clients to a store with many keys,
/// serving queries, and encoding a snapshot.
struct StoreBenchmark: Benchmark {
  /// The table implementation that stores the keys.
  var kind: TableKind

  var name: String { "store.\(kind.rawValue)" }

  private static let keys = 100_000
  private static let value = [UInt8](repeating: 0x78, count: 128)

  func run(_ effort: Effort) throws -> [Measurement] {
    let (samples, operations) = effort == .full ? (7, 400_000) : (3, 100_000)
    let directory = NSTemporaryDirectory() + "eraft-bench-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: directory) }
    var store = Store(in: try TableSource(kind, in: directory))
    for number in 0..<Self.keys { apply(.put(Self.key(number), Self.value), to: &store) }
    var random = RandomSource(seed: 1)
    let keys = ContiguousArray((0..<operations).map { _ in Self.key(Int(random.next(below: UInt64(Self.keys)))) })
    let puts = ContiguousArray(keys.map { RaftKeyValue.Operation.put($0, Self.value) })
    let appends = ContiguousArray(keys.map { RaftKeyValue.Operation.append($0, [0x79]) })
    var (put, append, get, snapshot): ([Double], [Double], [Double], [Double]) = ([], [], [], [])
    for _ in 0..<samples {
      put.append(nanoseconds(per: operations) { for operation in puts { apply(operation, to: &store) } })
      append.append(nanoseconds(per: operations) { for operation in appends { apply(operation, to: &store) } })
      get.append(
        nanoseconds(per: operations) {
          for key in keys { precondition(store.answer(.value(key)) != .value(nil)) }
        })
      snapshot.append(
        nanoseconds(per: Self.keys) { precondition(store.snapshot().reduce(0) { $0 + $1.count } > Self.keys) })
    }
    if let failure = store.failure { throw failure }
    return [
      Measurement(name: "\(name).put", value: put.median, unit: "ns/operation", goal: nil),
      Measurement(name: "\(name).append", value: append.median, unit: "ns/operation", goal: nil),
      Measurement(name: "\(name).get", value: get.median, unit: "ns/operation", goal: nil),
      Measurement(name: "\(name).snapshot", value: snapshot.median, unit: "ns/key", goal: nil),
    ]
  }

  private func apply(_ operation: RaftKeyValue.Operation, to store: inout Store) {
    let index = store.appliedIndex.next
    let command = Command(
      client: ClientID(1 + index.rawValue % 64), sequence: SequenceNumber(index.rawValue), operation: operation)
    let outcome = store.apply(command, at: index)
    precondition(outcome.result != nil)
  }

  private func nanoseconds(per count: Int, _ work: () -> Void) -> Double {
    let start = ThreadClock.seconds
    work()
    return (ThreadClock.seconds - start) * 1e9 / Double(count)
  }

  /// A key of 16 bytes.
  private static func key(_ number: Int) -> Key { Key("key:\(100_000_000_000 + number)") }
}
