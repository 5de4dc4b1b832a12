/// The storage backend of a ``Store``, in memory or in a database: keys, values and entry hashes. Sessions, digests and
/// sharding belong to the store.
///
/// A table has value semantics, and orders its keys bytewise. A table that can no longer read its keys records the
/// ``failure`` and returns arbitrary results from then on, so the caller must check it before replying to a client.
protocol KeyTable: Sendable {
  /// An iterator over a point-in-time view of the entries.
  associatedtype Entries: IteratorProtocol, Sendable where Entries.Element == (key: Key, value: Value)

  /// How many keys have a value.
  var count: Int { get }
  /// Why the table's results are invalid; nil while it is healthy.
  var failure: StateFailure? { get }

  /// The value of a key.
  func value(of key: Key) -> Value?
  /// The length of a key's value in bytes.
  func length(of key: Key) -> Int?
  /// Sets a key's value, and returns the hash of its previous entry.
  mutating func set(_ key: Key, _ value: Value, hash: UInt64) -> UInt64?
  /// Appends to a key's value, unless the result would exceed `limit` bytes.
  mutating func append(_ bytes: [UInt8], to key: Key, upTo limit: Int) -> TableAppend
  /// Removes a key, and returns the hash of the entry that it had.
  mutating func remove(_ key: Key) -> UInt64?

  /// The keys that satisfy a predicate, sorted.
  func sortedKeys(where isWanted: (Key) -> Bool) -> [Key]
  /// A point-in-time view of all entries, sorted by key.
  func inOrder() -> Entries
}

/// The outcome of an append.
enum TableAppend {
  /// The key has no value.
  case absent
  /// The value would have become too long.
  case tooLong
  /// The value has a new length; the entry's hash is `new` in place of `old`.
  case appended(length: Int, old: UInt64, new: UInt64)
}
