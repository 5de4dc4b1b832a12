import Raft

/// Digests for comparing replicas: equal for equal contents, whatever way they came about, and kept up to date in
/// constant time per key written (each entry's hash is added to or taken from a sum).
extension Store {
  /// A digest of the keys and values alone. That of a list depends on how its ends have moved, too.
  package var contentDigest: UInt64 {
    let strings = RandomSource.mix(hashSum &+ RandomSource.mix(UInt64(table.count)))
    guard let records, records.hashSum != 0 else { return strings }
    return RandomSource.mix(strings ^ RandomSource.mix(records.hashSum))
  }

  /// A digest of everything that decides how the store answers from here on: keys, values, sessions with their
  /// numbers, results and last use, the watermark of expired sessions, the group's share of the keys, and the hosted state
  /// machine.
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
