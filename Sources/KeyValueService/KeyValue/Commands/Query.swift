/// A read-only operation, which can run against any state of the store.
package enum Query: Hashable, Sendable {
  /// The value of a key.
  case value(Key)
  /// The length of a value.
  case length(Key)
  /// The values of several keys.
  case values(NonEmpty<Key>)
  /// How many of several keys have a value.
  case presence(NonEmpty<Key>)
  /// Read-only Redis commands.
  indirect case transaction(Transaction)
  /// A query for the hosted state machine.
  case machine([UInt8])
}
