/// Why a Redis command was rejected without effect, with Redis's error message.
struct DataError: Error {
  let message: StaticString
  /// Client input that is appended to the message.
  let detail: [UInt8]

  private init(_ message: StaticString, _ detail: [UInt8] = []) {
    self.message = message
    self.detail = detail
  }

  static let wrongType = DataError("WRONGTYPE Operation against a key holding the wrong kind of value")
  static let syntax = DataError("ERR syntax error")
  static let notAnInteger = DataError("ERR value is not an integer or out of range")
  static let notPositive = DataError("ERR value is out of range, must be positive")
  static let randomCount = DataError(
    "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807")
  static let randomPairs = DataError("ERR value is out of range")
  static let notAFloat = DataError("ERR value is not a valid float")
  static let overflow = DataError("ERR increment or decrement would overflow")
  static let decrementOverflow = DataError("ERR decrement would overflow")
  static let infiniteIncrement = DataError("ERR increment would produce NaN or Infinity")
  static let tooLarge = DataError("ERR string exceeds maximum allowed size (proto-max-bulk-len)")
  static let tooManyElements = DataError("ERR a list, a set or a hash has at most 268435456 elements here")
  static let replyTooLarge = DataError(
    "ERR the reply would exceed 16 MiB: ask for a part of it, with HSCAN, SSCAN, ZSCAN or a range")
  static let repliesTooLarge = DataError(
    "ERR the replies of the transaction exceed 7 MiB: this command was not executed")
  static let replyOmitted = DataError(
    "ERR the replies of the transaction exceed 7 MiB: this command was executed, but its reply is omitted")
  static let sameKey = DataError("ERR source and destination objects are the same")
  static let noSuchKey = DataError("ERR no such key")
  static let indexOutOfRange = DataError("ERR index out of range")
  static let offsetOutOfRange = DataError("ERR offset is out of range")
  static let otherDatabase = DataError("ERR DB index is out of range")
  static let invalidCursor = DataError("ERR invalid cursor")

  // Expiry.
  static let setExpiry = DataError("ERR invalid expire time in 'set' command")
  static let setexExpiry = DataError("ERR invalid expire time in 'setex' command")
  static let psetexExpiry = DataError("ERR invalid expire time in 'psetex' command")
  static let getexExpiry = DataError("ERR invalid expire time in 'getex' command")
  static let expireExpiry = DataError("ERR invalid expire time in 'expire' command")
  static let expireatExpiry = DataError("ERR invalid expire time in 'expireat' command")
  static let pexpireExpiry = DataError("ERR invalid expire time in 'pexpire' command")
  static let pexpireatExpiry = DataError("ERR invalid expire time in 'pexpireat' command")
  static func unsupportedOption(_ option: [UInt8]) -> DataError {
    DataError("ERR Unsupported option ", Array(option.prefix(128)))
  }
  static let expiryConditions = DataError("ERR NX and XX, GT or LT options at the same time are not compatible")
  static let expiryBounds = DataError("ERR GT and LT options at the same time are not compatible")

  // Argument count errors that the arity in the command table does not catch.
  static let msetArguments = DataError("ERR wrong number of arguments for 'mset' command")
  static let msetnxArguments = DataError("ERR wrong number of arguments for 'msetnx' command")
  static let hsetArguments = DataError("ERR wrong number of arguments for 'hset' command")
  static let hmsetArguments = DataError("ERR wrong number of arguments for 'hmset' command")
  static let lpopArguments = DataError("ERR wrong number of arguments for 'lpop' command")
  static let rpopArguments = DataError("ERR wrong number of arguments for 'rpop' command")

  // Hashes.
  static let fieldNotAnInteger = DataError("ERR hash value is not an integer")
  static let fieldNotAFloat = DataError("ERR hash value is not a float")

  // Lists.
  static let rankIsZero = DataError(
    "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list"
  )
  static let negativeCount = DataError("ERR COUNT can't be negative")
  static let negativeLength = DataError("ERR MAXLEN can't be negative")

  // Sets.
  static let noKeys = DataError("ERR numkeys should be greater than 0")
  static let tooFewKeys = DataError("ERR Number of keys can't be greater than number of args")
  static let negativeLimit = DataError("ERR LIMIT can't be negative")

  // Sorted sets.
  static let scoreRange = DataError("ERR min or max is not a float")
  static let nameRange = DataError("ERR min or max not valid string range item")
  static let scoreIsNoNumber = DataError("ERR resulting score is not a number (NaN)")
  static let addConditions = DataError("ERR XX and NX options at the same time are not compatible")
  static let addBounds = DataError("ERR GT, LT, and/or NX options at the same time are not compatible")
  static let addIncrement = DataError("ERR INCR option supports a single increment-element pair")
  static let strayLimit = DataError(
    "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX")
  static let strayScores = DataError("ERR syntax error, WITHSCORES not supported in combination with BYLEX")
}
