/// The result of an operation.
package enum OperationResult: Hashable, Sendable {
  /// The value of a `get`; nil when the key is absent.
  case value(Value?)
  /// A `put` or a `putMany` was done.
  case stored
  /// A `delete` was done; whether the key existed.
  case deleted(existed: Bool)
  /// Whether a `compareAndSwap` succeeded. If it failed, `found` is the current value (nil if absent); otherwise nil.
  case swapped(Bool, found: Value?)
  /// The integer after an `increment`.
  case incremented(Int64)
  /// The length in bytes after an `append`.
  case appended(length: Int)
  /// The operation does not apply to the value, which stays as it is.
  case refused(Rejection)
  /// Whether an `exchange` was done, and what the key held before; nil when it was absent.
  case exchanged(Bool, old: Value?)
  /// The length in bytes that a `length` found.
  case length(Int)
  /// The values of a `getMany`, in the order of its keys.
  case values([Value?])
  /// How many keys a `countPresent` found.
  case present(Int)
  /// How many keys a `deleteMany` removed.
  case removed(Int)
  /// The reply to a `transaction`.
  indirect case reply(Reply)
  /// The output of the hosted state machine.
  case machine([UInt8])

  /// Why an operation does not apply.
  package enum Rejection: UInt8, Hashable, Sendable {
    /// `increment` found a value that is not a 64-bit decimal integer.
    case notAnInteger = 1
    /// `increment` would overflow a 64-bit integer.
    case overflow = 2
    /// The key or the value would exceed the store's limit, or the result of the hosted state machine does.
    case tooLarge = 3
    /// The key holds a list, a set, a hash or a sorted set.
    case wrongType = 4
    /// The store hosts no state machine.
    case noStateMachine = 5
  }
}
