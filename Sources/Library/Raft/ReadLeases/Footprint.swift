/// The keys that commands may change or that a query may read, as hashes. A collision only delays a read.
package struct Footprint: Sendable, Hashable {
  /// A footprint with more keys covers everything.
  package static let capacity = 4_096

  /// Empty if it covers everything.
  package private(set) var keys: [UInt16] = []
  package private(set) var isEverything = false

  package init() {}

  package mutating func insert(_ key: UInt16) {
    if keys.count == Self.capacity { insertEverything() }
    if !isEverything { keys.append(key) }
  }

  package mutating func insertEverything() {
    removeAll()
    isEverything = true
  }

  package mutating func removeAll() {
    keys.removeAll(keepingCapacity: true)
    isEverything = false
  }
}
