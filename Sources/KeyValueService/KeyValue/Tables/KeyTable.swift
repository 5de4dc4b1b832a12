/// The keys of a ``Store`` with their values and the hashes of their entries: what differs between one that lies in
/// memory and one in a database. Everything else, sessions, digests and sharding, is the store's.
///
/// A table has value semantics, and orders its keys bytewise. A table that can no longer read its keys records the
/// ``failure`` and returns arbitrary results from then on, so the caller must check it before replying to a client.
protocol KeyTable: Sendable {
  /// Goes through the entries of one moment.
  associatedtype Entries: IteratorProtocol, Sendable where Entries.Element == (key: Key, value: Value)

  /// How many keys have a value.
  var count: Int { get }
  /// Why the table's answers are worth nothing any more; nil while they are good.
  var failure: StateFailure? { get }

  /// The value of a key.
  func value(of key: Key) -> Value?
  /// The length of a key's value in bytes.
  func length(of key: Key) -> Int?
  /// Gives a key a value, and returns the hash of the entry that it had.
  mutating func set(_ key: Key, _ value: Value, hash: UInt64) -> UInt64?
  /// Appends to the value that a key has, unless it were to become longer than a limit in bytes.
  mutating func append(_ bytes: [UInt8], to key: Key, upTo limit: Int) -> TableAppend
  /// Removes a key, and returns the hash of the entry that it had.
  mutating func remove(_ key: Key) -> UInt64?

  /// The keys that a condition holds for, in order.
  func sortedKeys(where isWanted: (Key) -> Bool) -> [Key]
  /// All entries of this moment, in the order of their keys.
  func inOrder() -> Entries
}

/// What became of an append.
enum TableAppend {
  /// The key has no value.
  case absent
  /// The value would have become too long.
  case tooLong
  /// The value has a new length; the entry's hash is `new` in place of `old`.
  case appended(length: Int, old: UInt64, new: UInt64)
}
