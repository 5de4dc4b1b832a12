/// A malformed request. The next request boundary is unknown, so the connection is closed.
package enum ProtocolError: Error, Hashable, Sendable {
  /// The argument count is not a number, or exceeds the limit.
  case invalidMultibulkLength
  /// The line with the argument count is too long.
  case countLineTooLong
  /// An argument does not begin with `$`.
  case dollarExpected(found: UInt8)
  /// An argument's length is not a number, is negative or exceeds the limit.
  case invalidBulkLength
  /// The line with an argument's length is too long.
  case lengthLineTooLong
  /// An argument is not followed by CRLF.
  case lineEndExpected
  /// The arguments together exceed the limit.
  case requestTooLarge
  /// An inline request's line exceeds the limit.
  case inlineTooLong
  /// An inline request has an unmatched quote.
  case unbalancedQuotes

  /// The error message, in Redis's wording if Redis has the same error.
  package var message: StaticString {
    switch self {
    case .invalidMultibulkLength: "ERR Protocol error: invalid multibulk length"
    case .countLineTooLong: "ERR Protocol error: too big mbulk count string"
    case .dollarExpected: "ERR Protocol error: expected '$', got '"
    case .invalidBulkLength: "ERR Protocol error: invalid bulk length"
    case .lengthLineTooLong: "ERR Protocol error: too big bulk count string"
    case .lineEndExpected: "ERR Protocol error: expected the end of a line after an argument"
    case .requestTooLarge: "ERR Protocol error: too big request"
    case .inlineTooLong: "ERR Protocol error: too big inline request"
    case .unbalancedQuotes: "ERR Protocol error: unbalanced quotes in request"
    }
  }
}
