/// How an operation's result is encoded as a reply.
package enum ReplyForm: UInt8, Hashable, Sendable {
  /// According to the result's own type: a value, a number, `OK`, or an array of values.
  case natural
  /// `OK`, or nil when the condition did not hold.
  case okOrNil
  /// 1, or 0 if the operation had no effect.
  case flag
  /// The key's previous value.
  case oldValue
  /// As the reply to `HELLO`.
  case hello
}
