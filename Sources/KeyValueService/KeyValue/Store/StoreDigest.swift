import Raft

/// Digests for comparing replicas. Equal contents give equal digests, regardless of history. They are maintained in
/// constant time per written key, by adding each entry's hash to a sum or subtracting it.
extension Store {
  /// A digest of only the keys and values. A list's digest also depends on how its ends have moved.
  package var contentDigest: UInt64 {
    let strings = RandomSource.mix(hashSum &+ RandomSource.mix(UInt64(table.count)))
    guard let records, records.hashSum != 0 else { return strings }
    return RandomSource.mix(strings ^ RandomSource.mix(records.hashSum))
  }

  /// A digest of everything that determines the store's future replies: keys, values, sessions with their sequence
  /// numbers, results and last use, the watermark of expired sessions, the group's shard, and the hosted state machine.
  package var digest: UInt64 {
    var hash = StableHash(seed: 0xD16E)
    hash.combine(contentDigest)
    hash.combine(sessions.hashSum)
    hash.combine(UInt64(sessions.count))
    hash.combine(sessions.watermark.rawValue)
    if let shard { hash.combine(shard.hash) }
    if let machineDigest { hash.combine(machineDigest) }
    if let records { hash.combine(UInt64(bitPattern: records.clock)) }
    return hash.value
  }

  static func entryHash(_ key: Key, _ value: Value) -> UInt64 {
    var hash = StableHash(seed: 0xE27)
    hash.combine(key)
    hash.combine(value)
    return hash.value
  }
}
