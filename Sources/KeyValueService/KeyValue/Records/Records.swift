import Raft

/// A store's data other than plain values: collections, their elements, and expiry times.
///
/// A store has none until the first transaction is applied (``Store/execute(_:)-transaction``). Until then its
/// snapshots are byte-identical to those of versions without transactions.
@usableFromInline
struct Records: Sendable {
  /// The log's time in milliseconds since 1970: the highest timestamp of any applied entry. It never decreases.
  private(set) var clock: Int64 = 0
  /// When the next key expires; nil when none does.
  private(set) var earliestDeadline: Int64?
  /// How many keys hold a collection.
  private(set) var collectionCount = 0
  /// The number of removed collections whose elements have not been deleted yet.
  private(set) var abandonedCount = 0
  /// The sum of the hashes of collections and deadlines. The elements count through their collection's own sum.
  private(set) var hashSum: UInt64 = 0
  private var table: RecordTable

  /// The maximum length in bytes of a hash field name or a member.
  static let longestMember = 1 << 20
  /// The maximum number of elements in a collection.
  static let mostElements = 1 << 28

  init(in source: TableSource) { table = RecordTable(source) }

  var count: Int { table.count }
  var failure: StateFailure? { table.failure }

  /// Whether an expired key has not been removed yet.
  var hasDueKeys: Bool { earliestDeadline.map { $0 <= clock } ?? false }

  mutating func advance(to time: Int64) { clock = max(clock, time) }

  func value(of name: RecordName) -> [UInt8]? { table.value(of: name) }
  func count(in range: RecordRange) -> Int { table.count(in: range) }
  func inOrder() -> RecordTable.Entries { table.inOrder() }

  func walk(
    _ range: RecordRange, backwards: Bool = false, skipping skipped: Int = 0,
    while visit: (RecordName, [UInt8]) -> Bool
  ) {
    table.walk(range, backwards: backwards, skipping: skipped, while: visit)
  }

  /// Sets a record and updates the counters. Returns the hashes of the old record, if any, and of the new one.
  @discardableResult
  mutating func set(_ name: RecordName, _ value: [UInt8]) -> (old: UInt64?, new: UInt64) {
    let new = Records.hash(name, value)
    let old = table.set(name, value, hash: new)
    switch name.kind {
    case .collection:
      if old == nil { collectionCount += 1 }
      hashSum = hashSum &- (old ?? 0) &+ new
    case .deadline: hashSum = hashSum &- (old ?? 0) &+ new
    case .due: earliestDeadline = min(earliestDeadline ?? .max, Records.deadline(name))
    case .abandoned: if old == nil { abandonedCount += 1 }
    case .element, nil: break
    }
    return (old, new)
  }

  /// Removes a record and updates the counters. Returns its hash if it existed.
  @discardableResult
  mutating func remove(_ name: RecordName) -> UInt64? {
    guard let old = table.remove(name) else { return nil }
    switch name.kind {
    case .collection:
      collectionCount -= 1
      hashSum &-= old
    case .deadline: hashSum &-= old
    case .due: if Records.deadline(name) == earliestDeadline { findEarliestDeadline() }
    case .abandoned: abandonedCount -= 1
    case .element, nil: break
    }
    return old
  }

  private mutating func findEarliestDeadline() {
    var earliest: Int64?
    table.walk(RecordRange(.due)) { name, _ in
      earliest = Records.deadline(name)
      return false
    }
    earliestDeadline = earliest
  }

  private static func deadline(_ name: RecordName) -> Int64 { Int64(bitPattern: name.number ^ (1 << 63)) }

  /// The hash of a record. The hashes of elements and of collections exclude the collection's ID, which is unrelated to
  /// the contents.
  private static func hash(_ name: RecordName, _ value: [UInt8]) -> UInt64 {
    var hash = StableHash(seed: 0x4EC0)
    switch name.kind {
    case .element: hash.combine(name.bytes, from: 9)
    case .collection:
      hash.combine(name.bytes)
      hash.combine(value, from: StoredCollection.numberBytes)
      return hash.value
    default: hash.combine(name.bytes)
    }
    hash.combine(value)
    return hash.value
  }

  // MARK: Deadlines

  /// When a key expires; nil when it does not.
  func deadline(of key: Key) -> Int64? {
    if earliestDeadline == nil { return nil }
    return value(of: .deadline(key)).map { Int64(bitPattern: $0.bigEndian(at: 0)) }
  }

  /// Sets a key's expiry time; nil makes the key persistent.
  mutating func setDeadline(_ deadline: Int64?, of key: Key) {
    let old = self.deadline(of: key)
    if old == deadline { return }
    if let old { remove(.due(old, key)) }
    if let deadline {
      var value: [UInt8] = []
      value.append(bigEndian: UInt64(bitPattern: deadline))
      set(.deadline(key), value)
      set(.due(deadline, key), [])
    } else {
      remove(.deadline(key))
    }
  }

  /// The keys that expired by the log's time, the earliest first, up to a limit.
  func dueKeys(limit: Int) -> [Key] {
    guard hasDueKeys else { return [] }
    var keys: [Key] = []
    table.walk(RecordRange(.due)) { name, _ in
      guard Records.deadline(name) <= clock, keys.count < limit else { return false }
      keys.append(name.key)
      return true
    }
    return keys
  }

  // MARK: Removed collections

  /// Deletes up to `limit` elements of removed collections. Each collection's own marker counts as one.
  mutating func sweep(limit: Int) {
    var left = limit
    while left > 0, abandonedCount > 0 {
      var number: UInt64?
      table.walk(RecordRange(.abandoned)) { name, _ in
        number = name.number
        return false
      }
      guard let number else { return }
      var found: [RecordName] = []
      table.walk(RecordRange(elementsOf: number)) { name, _ in
        found.append(name)
        return found.count < left
      }
      for name in found { _ = table.remove(name) }
      if found.count < left { remove(.abandoned(number)) }
      left -= found.count + 1
    }
  }
}
