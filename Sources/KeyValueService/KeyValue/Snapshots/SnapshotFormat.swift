/// The format of a snapshot: a magic number, a version byte, then frames. A frame is a varint length and as many
/// bytes, of which the first is the frame's kind.
///
/// One header, the entries in strictly rising order of keys, the sessions in order of last use, the encoding of
/// the group's share of the keys in pieces (none when keys were never moved), one trailer with a
/// 64-bit checksum: each frame before it is hashed by itself and the hashes are hashed in order, so that the checksum
/// does not depend on how the bytes were cut into chunks.
///
/// Version 2 is that of a store with transactions: its header says how many records there are and what the log's time is, and
/// the records follow the entries in strictly rising order of their names. A store without them is still written as version 1,
/// so that a group that never had a transaction can go back to a version of the program that knows none.
///
/// Version 3 is that of a store that hosts a state machine: the parts of that one's snapshot follow the share of the keys, each in
/// pieces of which the last is marked. Records it has or has not.
///
/// Of a store with prepared keys a snapshot says what differs from them: the entries are those that were written, and a
/// frame for each prepared key that is absent follows them. It is restored over the same prepared keys.
enum SnapshotFormat {
  static let magic: [UInt8] = Array("eRKV".utf8)
  static let version: UInt8 = 1
  static let versionWithRecords: UInt8 = 2
  static let versionWithMachine: UInt8 = 3
  static let checksumSeed: UInt64 = 0x534E_4150

  /// The version in which a store is written.
  static func version(for store: Store) -> UInt8 {
    if store.machine != nil { return versionWithMachine }
    return store.records == nil ? version : versionWithRecords
  }

  /// The longest frame that a store with these limits can give: a kind, a few numbers, a key and a value; with records a
  /// member in place of the key, or what a transaction answered.
  static func largestFrame(_ limits: StoreLimits, hasRecords: Bool = false) -> UInt64 {
    let records = hasRecords ? Records.longestMember + 2 * Store.fullReply + Store.largestReply : 0
    return UInt64(limits.keyBytes) + UInt64(limits.valueBytes) + 64 + UInt64(records)
  }

  /// The longest piece of a shard's encoding, and of a part of a state machine's snapshot, in bytes: it fits into a frame whatever the limits are.
  static func pieceBytes(_ limits: StoreLimits) -> Int { min(limits.valueBytes, 1 << 20) }

  /// The hash of the frame in `range`.
  static func frameHash(_ bytes: [UInt8], in range: Range<Int>) -> UInt64 {
    var hash = StableHash(seed: checksumSeed)
    hash.combine(bytes, in: range)
    return hash.value
  }
}
