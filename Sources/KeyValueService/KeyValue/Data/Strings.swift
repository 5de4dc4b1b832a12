/// String commands.
extension Store {
  func lookAtString(_ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    switch command {
    case .strlen: reply.integer(try string(arguments.key(0))?.count ?? 0)
    case .getrange: reply.bulk(try part(of: arguments))
    case .mget:
      reply.array(arguments.count)
      var size = 0
      for place in 0..<arguments.count {
        let value = read(arguments.key(place))
        size += value?.count ?? 0
        guard size <= Store.largestReply else { throw .replyTooLarge }
        reply.bulkOrNull(value)
      }
    default: reply.bulkOrNull(try string(arguments.key(0)))
    }
  }

  private func part(of arguments: Arguments) throws(DataError) -> [UInt8] {
    var (start, end) = (try arguments.integer(1), try arguments.integer(2))
    guard let value = try string(arguments.key(0)), !(start < 0 && end < 0 && start > end) else { return [] }
    let count = Int64(value.count)
    if start < 0 { start = max(0, start + count) }
    if end < 0 { end = max(0, end + count) }
    end = min(end, count - 1)
    return start <= end ? Array(value[Int(start)...Int(end)]) : []
  }

  mutating func changeString(_ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .set: try set(arguments, &reply)
    case .setex, .psetex:
      let unit = command == .setex ? Expiry.Unit.seconds : .milliseconds
      let error = command == .setex ? DataError.setexExpiry : .psetexExpiry
      let deadline = try deadline(Expiry(unit, arguments[1], isRelative: true), orElse: error)
      try replace(key, with: arguments[2])
      expire(key, at: deadline)
      reply.ok()
    case .setnx:
      let isNew = !holds(key)
      if isNew { try replace(key, with: arguments[1]) }
      reply.flag(isNew)
    case .cas:
      let isExpected = try string(key) == arguments[1]
      if isExpected { try update(key, to: arguments[2]) }
      reply.flag(isExpected)
    case .getset:
      let old = try string(key)
      try replace(key, with: arguments[1])
      reply.bulkOrNull(old)
    case .getdel:
      reply.bulkOrNull(try string(key))
      removeAny(key)
    case .getex: try getAndExpire(arguments, &reply)
    case .mset, .msetnx: try setMany(command, arguments, &reply)
    case .append:
      // In place: a transaction may append to a long value many times.
      if length(of: key) == nil, collection(key) != nil { throw .wrongType }
      guard case .appended(let length) = append(arguments[1], to: key) else { throw .tooLarge }
      reply.integer(length)
    case .setrange: try overwrite(arguments, &reply)
    case .incrbyfloat:
      guard let old = FixedPoint(try string(key) ?? [UInt8(ascii: "0")]), let amount = FixedPoint(arguments[1]) else {
        throw .notAFloat
      }
      guard let sum = old.adding(amount)?.text else { throw .infiniteIncrement }
      try update(key, to: sum)
      reply.bulk(sum)
    default: try increment(command, arguments, &reply)
    }
  }

  private mutating func increment(
    _ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply
  ) throws(DataError) {
    let amount: Int64
    switch command {
    case .incr: amount = 1
    case .decr: amount = -1
    case .decrby:
      let number = try arguments.integer(1)
      guard number != .min else { throw .decrementOverflow }
      amount = -number
    default: amount = try arguments.integer(1)
    }
    let key = arguments.key(0)
    let text = try string(key)
    guard let old = text.map({ RedisNumber.integer($0) }) ?? 0 else { throw .notAnInteger }
    let (sum, overflow) = old.addingReportingOverflow(amount)
    guard !overflow else { throw .overflow }
    try update(key, to: Array(String(sum).utf8))
    reply.integer(sum)
  }

  private mutating func set(_ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    let options = try SetOptions(arguments)
    let key = arguments.key(0)
    var deadline: Int64?
    if let expiry = options.expiry { deadline = try self.deadline(expiry, orElse: .setExpiry) }
    let old = options.answersOld ? try string(key) : nil
    let isWanted = options.condition == .always || holds(key) == (options.condition == .ifPresent)
    if isWanted {
      if options.keepsDeadline, length(of: key) != nil {
        try update(key, to: arguments[1])
      } else {
        let kept = options.keepsDeadline ? records!.deadline(of: key) : nil
        try replace(key, with: arguments[1])
        if let kept { expire(key, at: kept) }
      }
      if let deadline { expire(key, at: deadline) }
    }
    if options.answersOld {
      reply.bulkOrNull(old)
    } else if isWanted {
      reply.ok()
    } else {
      reply.null()
    }
  }

  private mutating func getAndExpire(_ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    var expiry: Expiry?
    var persists = false
    var place = 1
    while place < arguments.count {
      if arguments.word(place) == "PERSIST", expiry == nil {
        persists = true
        place += 1
      } else {
        guard !persists, let next = Expiry(arguments, at: place, after: expiry) else { throw .syntax }
        expiry = next
        place += 2
      }
    }
    let key = arguments.key(0)
    guard let value = try string(key) else { return reply.null() }
    if let expiry { expire(key, at: try deadline(expiry, orElse: .getexExpiry)) }
    if persists { records!.setDeadline(nil, of: key) }
    reply.bulk(value)
  }

  private mutating func setMany(
    _ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply
  ) throws(DataError) {
    guard arguments.count % 2 == 0 else { throw command == .mset ? .msetArguments : .msetnxArguments }
    let places = stride(from: 0, to: arguments.count, by: 2)
    guard places.allSatisfy({ fits(arguments.key($0), arguments[$0 + 1].count) }) else { throw .tooLarge }
    if command == .msetnx, places.contains(where: { holds(arguments.key($0)) }) { return reply.flag(false) }
    for place in places { try replace(arguments.key(place), with: arguments[place + 1]) }
    if command == .mset { reply.ok() } else { reply.flag(true) }
  }

  private mutating func overwrite(_ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    let offset = try arguments.integer(1)
    guard offset >= 0 else { throw .offsetOutOfRange }
    let key = arguments.key(0)
    var value = try string(key) ?? []
    let new = arguments[2]
    guard !new.isEmpty else { return reply.integer(value.count) }
    guard offset <= Int64(limits.valueBytes - min(new.count, limits.valueBytes)) else { throw .tooLarge }
    let end = Int(offset) + new.count
    if value.count < end { value.append(contentsOf: repeatElement(0, count: end - value.count)) }
    value.replaceSubrange(Int(offset)..<end, with: new)
    try update(key, to: value)
    reply.integer(value.count)
  }
}

/// The options of `SET`.
struct SetOptions {
  var condition = PutCondition.always
  var answersOld = false
  var keepsDeadline = false
  var expiry: Expiry?

  /// Parses the options, which start at the third argument after the command name.
  init(_ arguments: Arguments) throws(DataError) {
    var place = 2
    while place < arguments.count {
      switch arguments.word(place) {
      case "NX" where condition != .ifPresent: condition = .ifAbsent
      case "XX" where condition != .ifAbsent: condition = .ifPresent
      case "GET": answersOld = true
      case "KEEPTTL" where expiry == nil: keepsDeadline = true
      default:
        guard !keepsDeadline, let next = Expiry(arguments, at: place, after: expiry) else { throw .syntax }
        expiry = next
        place += 1
      }
      place += 1
    }
  }
}
