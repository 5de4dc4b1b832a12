/// A key's expiry time, as the client specified it.
struct Expiry {
  enum Unit {
    case seconds
    case milliseconds
  }

  let unit: Unit
  let number: [UInt8]
  /// Whether the number is relative to now rather than to the Unix epoch.
  let isRelative: Bool

  init(_ unit: Unit, _ number: [UInt8], isRelative: Bool) {
    self.unit = unit
    self.number = number
    self.isRelative = isRelative
  }

  /// Parses `EX`, `PX`, `EXAT` or `PXAT` and its number; nil for any other option, or if `previous` is a different one
  /// of these.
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

  /// Rounds milliseconds to the nearest second.
  static func seconds(_ milliseconds: Int64) -> Int64 {
    milliseconds / 1_000 + (milliseconds % 1_000 >= 500 ? 1 : 0)
  }

  /// Unix time in milliseconds; nil on 64-bit overflow.
  static func milliseconds(_ number: Int64, _ unit: Unit, from start: Int64) -> Int64? {
    let (product, first) = number.multipliedReportingOverflow(by: unit == .seconds ? 1_000 : 1)
    let (sum, second) = product.addingReportingOverflow(start)
    return first || second ? nil : sum
  }
}

/// Key expiry commands.
extension Store {
  /// The expiry time for a key that is being set. Throws if the given time is not positive.
  func deadline(_ expiry: Expiry, orElse error: DataError) throws(DataError) -> Int64 {
    guard let number = RedisNumber.integer(expiry.number) else { throw .notAnInteger }
    guard number > 0,
      let deadline = Expiry.milliseconds(number, expiry.unit, from: expiry.isRelative ? records!.clock : 0)
    else { throw error }
    return deadline
  }

  /// `EXPIRE` and its variants.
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

  /// `TTL` and its variants: -2 if the key does not exist, -1 if it does not expire.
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

/// The conditions under which `EXPIRE` changes an expiry time. A key without one counts as having an infinite TTL.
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
