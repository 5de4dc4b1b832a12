/// What an operation that changes nothing asks for; any state of the store can answer it.
package enum Query: Hashable, Sendable {
  /// The value of a key.
  case value(Key)
  /// The length of a value.
  case length(Key)
  /// The values of several keys.
  case values(NonEmpty<Key>)
  /// How many of several keys have a value.
  case presence(NonEmpty<Key>)
  /// What commands of Redis answer that change nothing.
  indirect case transaction(Transaction)
  /// What the hosted state machine answers to a question.
  case machine([UInt8])
}
