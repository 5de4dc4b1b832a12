/// When a key is to expire, as a client says it.
struct Expiry {
  enum Unit {
    case seconds
    case milliseconds
  }

  let unit: Unit
  let number: [UInt8]
  /// Whether the number counts from now, or else from 1970.
  let isRelative: Bool

  init(_ unit: Unit, _ number: [UInt8], isRelative: Bool) {
    self.unit = unit
    self.number = number
    self.isRelative = isRelative
  }

  /// Reads `EX`, `PX`, `EXAT` or `PXAT` and its number; nil when there is none of them, or another one before.
  init?(_ arguments: Arguments, at place: Int, after previous: Expiry?) {
    guard place + 1 < arguments.count else { return nil }
    let number = arguments[place + 1]
    switch arguments.word(place) {
    case "EX": self.init(.seconds, number, isRelative: true)
    case "PX": self.init(.milliseconds, number, isRelative: true)
    case "EXAT": self.init(.seconds, number, isRelative: false)
    case "PXAT": self.init(.milliseconds, number, isRelative: false)
    default: return nil
    }
    if let previous, previous.unit != unit || previous.isRelative != isRelative { return nil }
  }

  /// Milliseconds as the nearest number of seconds.
  static func seconds(_ milliseconds: Int64) -> Int64 {
    milliseconds / 1_000 + (milliseconds % 1_000 >= 500 ? 1 : 0)
  }

  /// Milliseconds since 1970; nil when 64 bits do not hold them.
  static func milliseconds(_ number: Int64, _ unit: Unit, from start: Int64) -> Int64? {
    let (product, first) = number.multipliedReportingOverflow(by: unit == .seconds ? 1_000 : 1)
    let (sum, second) = product.addingReportingOverflow(start)
    return first || second ? nil : sum
  }
}

/// Commands about when keys expire.
extension Store {
  /// When a key is to expire that is being set: a time that is not positive is an error.
  func deadline(_ expiry: Expiry, orElse error: DataError) throws(DataError) -> Int64 {
    guard let number = RedisNumber.integer(expiry.number) else { throw .notAnInteger }
    guard number > 0,
      let deadline = Expiry.milliseconds(number, expiry.unit, from: expiry.isRelative ? records!.clock : 0)
    else { throw error }
    return deadline
  }

  /// `EXPIRE` and its kin.
  mutating func changeDeadline(
    _ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply
  ) throws(DataError) {
    let conditions = try ExpiryConditions(arguments)
    let unit = command == .expire || command == .expireat ? Expiry.Unit.seconds : .milliseconds
    let isRelative = command == .expire || command == .pexpire
    let number = try arguments.integer(1)
    guard let deadline = Expiry.milliseconds(number, unit, from: isRelative ? records!.clock : 0) else {
      switch command {
      case .expire: throw .expireExpiry
      case .expireat: throw .expireatExpiry
      case .pexpire: throw .pexpireExpiry
      default: throw .pexpireatExpiry
      }
    }
    let key = arguments.key(0)
    guard holds(key), conditions.hold(for: records!.deadline(of: key), deadline) else { return reply.flag(false) }
    expire(key, at: deadline)
    reply.flag(true)
  }

  /// `TTL` and its kin: -2 without the key, -1 when it does not expire.
  func lookAtDeadline(_ command: DataCommand, _ key: Key, _ reply: inout Reply) {
    guard holds(key) else { return reply.integer(-2 as Int64) }
    guard let records, let deadline = records.deadline(of: key) else { return reply.integer(-1 as Int64) }
    switch command {
    case .ttl: reply.integer(Expiry.seconds(max(0, deadline - records.clock)))
    case .pttl: reply.integer(max(0, deadline - records.clock))
    case .expiretime: reply.integer(Expiry.seconds(deadline))
    default: reply.integer(deadline)
    }
  }
}

/// On what condition `EXPIRE` changes when a key expires. A key that does not expire counts as one that does so last of all.
private struct ExpiryConditions {
  private var words: Set<String> = []

  init(_ arguments: Arguments) throws(DataError) {
    for place in 2..<max(2, arguments.count) {
      let word = arguments.word(place)
      guard ["NX", "XX", "GT", "LT"].contains(word) else {
        throw .unsupportedOption(arguments[place])
      }
      words.insert(word)
    }
    if words.contains("NX"), words.count > 1 { throw .expiryConditions }
    if words.contains("GT"), words.contains("LT") { throw .expiryBounds }
  }

  func hold(for old: Int64?, _ new: Int64) -> Bool {
    !(words.contains("NX") && old != nil) && !(words.contains("XX") && old == nil)
      && !(words.contains("GT") && new <= old ?? .max) && !(words.contains("LT") && new >= old ?? .max)
  }
}
