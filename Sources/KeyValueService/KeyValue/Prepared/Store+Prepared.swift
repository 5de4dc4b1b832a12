import Raft

/// What a store was given before its first command, and what commands have made of it.
///
/// A prepared key is in one of three places: in the store's table once it was written, among the removed ones, or nowhere:
/// then it is as it was. So everything that is kept, encoded and hashed of a store is what differs from the prepared state.
struct PreparedState: Sendable {
  let keys: PreparedKeys
  /// Prepared keys that are absent now.
  var removed: Set<Key> = []
  /// How many prepared keys the table has.
  var written = 0
  /// The bytes that the written and the removed keys had at first, with their values.
  var replacedBytes = 0

  /// How many keys are as they were.
  var untouched: Int { keys.count - written - removed.count }
}

extension Store {
  /// How many keys commands have written that are still there: all of them but the prepared ones that are as they were.
  package var writtenKeyCount: Int { table.count }

  /// How many keys there are beyond the prepared ones.
  package var insertedKeyCount: Int { table.count - (prepared?.written ?? 0) }

  /// The value of a prepared key that the table does not have; nil when it was removed or never was.
  @inline(never)
  func preparedValue(of key: Key) -> Value? {
    isRemoved(key) ? nil : prepared?.keys.value(of: key)
  }

  @inline(never)
  func preparedLength(of key: Key) -> Int? {
    isRemoved(key) ? nil : prepared?.keys.length(of: key)
  }

  private func isRemoved(_ key: Key) -> Bool {
    guard let prepared, !prepared.removed.isEmpty else { return false }
    return prepared.removed.contains(key)
  }

  /// Notes that a key that the table did not have is in it.
  @inline(never)
  mutating func markPreparedWritten(_ key: Key) {
    guard let length = prepared!.keys.length(of: key) else { return }
    prepared!.written += 1
    if prepared!.removed.remove(key) != nil {
      hashSum &-= Store.absenceHash(key)
    } else {
      prepared!.replacedBytes += key.count + length
    }
  }

  /// Notes that a key is removed, which was in the table or not; whether it was there.
  @inline(never)
  mutating func removePrepared(_ key: Key, fromTable wasWritten: Bool) -> Bool {
    guard let length = prepared!.keys.length(of: key) else { return wasWritten }
    if wasWritten { prepared!.written -= 1 }
    guard prepared!.removed.insert(key).inserted else { return false }
    if !wasWritten { prepared!.replacedBytes += key.count + length }
    hashSum &+= Store.absenceHash(key)
    return true
  }

  /// The term that an absent prepared key contributes to the sum of the entries' hashes.
  private static func absenceHash(_ key: Key) -> UInt64 {
    var hash = StableHash(seed: 0xAB5E)
    hash.combine(key)
    return hash.value
  }

  /// The keys that a condition holds for, in order.
  func sortedKeys(where isWanted: (Key) -> Bool) -> [Key] {
    let written = table.sortedKeys(where: isWanted)
    guard let prepared, prepared.untouched > 0 else { return written }
    let untouched = prepared.keys.all.filter { key in
      table.length(of: key) == nil && !prepared.removed.contains(key) && isWanted(key)
    }
    return (written + untouched).sorted()
  }
}
