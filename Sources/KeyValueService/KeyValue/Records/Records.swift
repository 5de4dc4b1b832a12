import Raft

/// A store's data other than plain values: collections, their elements, and expiry times.
///
/// A store has none until the first transaction is applied (``Store/execute(_:)-transaction``); until then it is, to the
/// byte of its snapshots, a store of the versions that knew no transactions.
@usableFromInline
struct Records: Sendable {
  /// The log's time in milliseconds since 1970: the highest that an entry brought. It never goes back.
  private(set) var clock: Int64 = 0
  /// When the next key expires; nil when none does.
  private(set) var earliestDeadline: Int64?
  /// How many keys hold a collection.
  private(set) var collectionCount = 0
  /// How many collections were removed whose elements are still there.
  private(set) var abandonedCount = 0
  /// The sum of the hashes of collections and deadlines. The elements count through their collection's own sum.
  private(set) var hashSum: UInt64 = 0
  private var table: RecordTable

  /// The longest name of a hash's field or of a member in bytes.
  static let longestMember = 1 << 20
  /// The most elements of a collection.
  static let mostElements = 1 << 28

  init(in source: TableSource) { table = RecordTable(source) }

  var count: Int { table.count }
  var failure: StateFailure? { table.failure }

  /// Whether a key has expired that is still there.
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

  /// Sets a record, and keeps what is counted. Returns the hashes of the old one, if there was one, and of the new one.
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

  /// Removes a record, and keeps what is counted. Returns its hash if it was there.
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

  /// The hash of a record. That of an element leaves out its collection's number, and so does the collection's: numbers
  /// say nothing of the contents.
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

  /// Sets when a key expires; nil lets it stay.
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

  /// Removes elements of collections that are gone, up to a limit. What is left of a collection itself counts as one.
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
