import Raft

/// Helpers shared by all Redis commands: looking up, replacing and removing keys of any type.
extension Store {
  /// The collection that a key holds, if it holds one.
  func collection(_ key: Key) -> StoredCollection? {
    guard let records, records.collectionCount > 0 else { return nil }
    return records.value(of: .collection(key)).flatMap { StoredCollection($0) }
  }

  /// The collection of a kind that a key holds; nil when the key is absent.
  func collection(_ key: Key, _ kind: StoredCollection.Kind) throws(DataError) -> StoredCollection? {
    if let found = collection(key) {
      guard found.kind == kind else { throw .wrongType }
      return found
    }
    guard length(of: key) == nil else { throw .wrongType }
    return nil
  }

  /// The string that a key holds; nil when the key is absent.
  func string(_ key: Key) throws(DataError) -> Value? {
    if let value = read(key) { return value }
    guard collection(key) == nil else { throw .wrongType }
    return nil
  }

  /// Whether a key holds anything.
  func holds(_ key: Key) -> Bool { length(of: key) != nil || collection(key) != nil }

  /// The key's existing collection, or a new one; throws if `count` more elements would exceed the limit.
  mutating func collection(
    _ key: Key, orNew kind: StoredCollection.Kind, _ random: inout RandomSource, adding count: Int
  ) throws(DataError) -> StoredCollection {
    let found = try collection(key, kind) ?? newCollection(kind, &random)
    guard found.count + count <= Records.mostElements else { throw .tooManyElements }
    return found
  }

  /// An empty collection with a random ID, so that it stays unique if the key moves to another group. Every replica
  /// draws the same ID.
  func newCollection(_ kind: StoredCollection.Kind, _ random: inout RandomSource) -> StoredCollection {
    StoredCollection(kind, number: random.next())
  }

  /// Stores a modified collection. If it is empty, the key is deleted.
  mutating func put(_ collection: StoredCollection, at key: Key) {
    if collection.count > 0 {
      records!.set(.collection(key), collection.encoded)
    } else if records!.remove(.collection(key)) != nil {
      records!.setDeadline(nil, of: key)
    }
  }

  /// Removes a key of any type and its expiry time. Returns whether it existed.
  @discardableResult
  mutating func removeAny(_ key: Key) -> Bool {
    records!.setDeadline(nil, of: key)
    return remove(key) || removeCollection(key)
  }

  /// Removes the key's collection and returns whether there was one. Its elements are deleted lazily.
  @discardableResult
  mutating func removeCollection(_ key: Key) -> Bool {
    guard let collection = collection(key) else { return false }
    records!.remove(.collection(key))
    records!.set(.abandoned(collection.number), [])
    return true
  }

  /// Sets a key to a string, replacing a value of any type and clearing its expiry time.
  mutating func replace(_ key: Key, with value: Value) throws(DataError) {
    guard fits(key, value.count) else { throw .tooLarge }
    if length(of: key) == nil || records!.earliestDeadline != nil { removeAny(key) }
    set(key, value)
  }

  /// Sets a key's string and keeps its expiry time.
  mutating func update(_ key: Key, to value: Value) throws(DataError) {
    guard fits(key, value.count) else { throw .tooLarge }
    set(key, value)
  }

  /// Sets a key's expiry time, or removes the key if that time has passed.
  mutating func expire(_ key: Key, at deadline: Int64) {
    if deadline <= records!.clock { removeAny(key) } else { records!.setDeadline(deadline, of: key) }
  }

  /// Checks the sizes of names and values of elements before anything is changed.
  func check(members: some Sequence<[UInt8]>, values: some Sequence<[UInt8]> = EmptyCollection()) throws(DataError) {
    for name in members where name.count > Records.longestMember { throw .tooLarge }
    for value in values where value.count > limits.valueBytes { throw .tooLarge }
  }
}

/// The options for one page of a scan over a collection's members, or over the keys that hold collections.
struct ScanOptions {
  var pattern: GlobPattern?
  var count = 10
  var type: String?

  /// Parses the cursor from which the client resumes the scan.
  static func cursor(_ text: [UInt8]) throws(DataError) -> UInt64 {
    guard let cursor = RedisNumber.integer(text), cursor >= 0 else { throw .invalidCursor }
    return UInt64(cursor)
  }

  init(_ arguments: Arguments, from start: Int, allowsType: Bool = false) throws(DataError) {
    var place = start
    while place < arguments.count {
      guard place + 1 < arguments.count else { throw .syntax }
      switch arguments.word(place) {
      case "MATCH": pattern = GlobPattern(arguments[place + 1])
      case "COUNT":
        let number = try arguments.integer(place + 1)
        guard number >= 1 else { throw .syntax }
        count = Int(number)
      case "TYPE" where allowsType: type = arguments.word(place + 1).lowercased()
      default: throw .syntax
      }
      place += 2
    }
  }

  func matches(_ name: [UInt8]) -> Bool { matches(Key(name)) }

  func matches(_ key: Key) -> Bool { pattern?.matches(key) ?? true }
}

extension Records {
  /// A cursor is the top 48 bits of a name's sort key, so that languages with only floating-point numbers represent it
  /// exactly. Names that share those bits are returned in the same page.
  static let cursorShift: UInt64 = 16
  /// Collections with up to this many members are returned in one page, as in Redis.
  private static let onePage = 128

  /// Visits a page of a collection's members starting at `cursor`. Returns the next cursor, or zero at the end.
  func page(
    of collection: StoredCollection, from cursor: UInt64, count: Int, _ visit: ([UInt8], [UInt8]) -> Void
  ) -> UInt64 {
    let limit = collection.count <= Records.onePage ? Records.onePage : count
    guard cursor >> (64 - Records.cursorShift) == 0 else { return 0 }
    let range = RecordRange(.member, of: collection.number, from: cursor << Records.cursorShift)
    return page(of: range, limit: limit, order: \.order) { visit($0.member, $1) }
  }

  /// A page of the keys that hold a collection.
  func page(ofKeysFrom cursor: UInt64, limit: Int, _ visit: (Key) -> Void) -> UInt64 {
    var lower = [RecordName.Kind.collection.rawValue]
    lower.append(bigEndian: cursor << Records.cursorShift)
    var range = RecordRange(.collection)
    range.lower = RecordName(lower)
    return page(of: range, limit: limit, order: \.number) { name, _ in visit(name.key) }
  }

  private func page(
    of range: RecordRange, limit: Int, order: (RecordName) -> UInt64, _ visit: (RecordName, [UInt8]) -> Void
  ) -> UInt64 {
    var (taken, last, next): (Int, UInt64, UInt64) = (0, 0, 0)
    walk(range) { name, value in
      let order = order(name) >> Records.cursorShift
      if taken >= limit, order != last {
        next = order
        return false
      }
      visit(name, value)
      (taken, last) = (taken + 1, order)
      return true
    }
    return next
  }

  /// Picks a member of a non-empty collection: the first one at or after a random position in their order.
  func randomMember(of collection: StoredCollection, _ random: inout RandomSource) -> (name: [UInt8], value: [UInt8])? {
    var found: (name: [UInt8], value: [UInt8])?
    for start in [random.next(), 0] where found == nil {
      walk(RecordRange(.member, of: collection.number, from: start)) { name, value in
        found = (name.member, value)
        return false
      }
    }
    return found
  }

  /// Random members as `SRANDMEMBER` and `HRANDFIELD` choose them: distinct, unless `count` is negative.
  func randomMembers(
    of collection: StoredCollection, count: Int64, _ random: inout RandomSource
  ) throws(DataError) -> [(name: [UInt8], value: [UInt8])] {
    var (chosen, bytes): ([(name: [UInt8], value: [UInt8])], Int) = ([], 0)
    /// Adds a member; returns false if there are enough already, or the reply is too large.
    func choose(_ name: [UInt8], _ value: [UInt8]) -> Bool {
      guard UInt64(chosen.count) < count.magnitude, bytes <= Store.largestReply else { return false }
      chosen.append((name, value))
      bytes += name.count + value.count + 8
      return true
    }
    if count < 0 {
      guard count.magnitude <= UInt64(Store.largestReply) / 8 else { throw .replyTooLarge }
      while let member = randomMember(of: collection, &random), choose(member.name, member.value) {}
    } else {
      // Start at a random position and wrap around.
      let start = count < Int64(collection.count) ? random.next() : 0
      walk(RecordRange(.member, of: collection.number, from: start)) { choose($0.member, $1) }
      walk(RecordRange(.member, of: collection.number)) { $0.order < start && choose($0.member, $1) }
    }
    guard bytes <= Store.largestReply else { throw .replyTooLarge }
    return chosen
  }
}
