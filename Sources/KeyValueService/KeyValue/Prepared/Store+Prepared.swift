import Raft

/// The keys that a store was preloaded with, and how commands have changed them.
///
/// A prepared key is in the store's table once it is written, in `removed` once it is deleted, and otherwise in
/// neither. So a store keeps, encodes and hashes only its difference from the prepared state.
struct PreparedState: Sendable {
  let keys: PreparedKeys
  /// Prepared keys that are absent now.
  var removed: Set<Key> = []
  /// How many prepared keys the table has.
  var written = 0
  /// The original size in bytes of the written and removed keys, including their values.
  var replacedBytes = 0

  /// The number of prepared keys that are unchanged.
  var untouched: Int { keys.count - written - removed.count }
}

extension Store {
  /// The number of existing keys that commands have written: all keys except the unchanged prepared ones.
  package var writtenKeyCount: Int { table.count }

  /// The value of a prepared key that is not in the table; nil if the key was removed or is not a prepared one.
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

  /// Records that a key was inserted into the table.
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

  /// Records the removal of a key, whether or not it was in the table. Returns whether it existed.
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

  /// The keys that satisfy a predicate, sorted.
  func sortedKeys(where isWanted: (Key) -> Bool) -> [Key] {
    let written = table.sortedKeys(where: isWanted)
    guard let prepared, prepared.untouched > 0 else { return written }
    let untouched = prepared.keys.all.filter { key in
      table.length(of: key) == nil && !prepared.removed.contains(key) && isWanted(key)
    }
    return (written + untouched).sorted()
  }
}
