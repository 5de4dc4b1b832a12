import Raft

/// The keys of commands and queries, for read leases.
extension Store {
  package static var pipelinesReads: Bool { true }

  package func addFootprint(of operation: Operation, to footprint: inout Footprint) {
    switch operation {
    case .machine: footprint.insertEverything()
    case .transaction(let transaction) where transaction.coversAllKeys: footprint.insertEverything()
    default:
      guard let keys = operation.severalKeys else { return footprint.insert(operation.key) }
      for key in keys { footprint.insert(key) }
    }
  }

  package func addFootprint(ofQuery query: Query, to footprint: inout Footprint) {
    func add(_ key: Key) {
      footprint.insert(key)
      if records?.deadline(of: key) != nil { footprint.insertClock() }
    }
    switch query {
    case .machine: footprint.insertEverything()
    // This is `Operation.barrier`, after which a backup copies the whole state.
    case .value(let key) where key.count == 0: footprint.insertEverything()
    case .transaction(let transaction) where transaction.coversAllKeys: footprint.insertEverything()
    case .transaction(let transaction): transaction.keys.forEach(add)
    case .value(let key), .length(let key): add(key)
    case .values(let keys), .presence(let keys): keys.elements.forEach(add)
    }
  }
}

extension Transaction {
  /// Commands without key arguments, such as `FLUSHALL` and `SCAN`, concern all keys.
  fileprivate var coversAllKeys: Bool {
    calls.contains { $0.command != .literal && $0.command.specification.keys == .none }
  }
}

extension Footprint {
  fileprivate mutating func insert(_ key: Key) { key.withBytes { insert(key: UnsafeRawBufferPointer($0)) } }
}
