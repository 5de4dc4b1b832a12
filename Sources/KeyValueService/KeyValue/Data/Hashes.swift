import Raft

/// Hash commands.
extension Store {
  func lookAtHash(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .hscan: return try scanMembers(.hash, arguments, &reply) { [$0, $1] }
    case .hrandfield: return try randomFields(arguments, &random, &reply)
    default: break
    }
    let hash = try collection(key, .hash)
    switch command {
    case .hlen: reply.integer(hash?.count ?? 0)
    case .hexists: reply.flag(field(arguments[1], of: hash) != nil)
    case .hstrlen: reply.integer(field(arguments[1], of: hash)?.count ?? 0)
    case .hmget:
      reply.array(arguments.count - 1)
      for name in arguments.list.dropFirst() where !reply.isOverfull { reply.bulkOrNull(field(name, of: hash)) }
    case .hgetall:
      reply.map(hash?.count ?? 0)
      each(of: hash, &reply) {
        $2.bulk($0); $2.bulk($1)
      }
    case .hkeys:
      reply.array(hash?.count ?? 0)
      each(of: hash, &reply) { $2.bulk($0) }
    case .hvals:
      reply.array(hash?.count ?? 0)
      each(of: hash, &reply) { $2.bulk($1) }
    default: reply.bulkOrNull(field(arguments[1], of: hash))
    }
  }

  private func field(_ name: [UInt8], of hash: StoredCollection?) -> [UInt8]? {
    hash.flatMap { records?.value(of: $0.member(name)) }
  }

  /// Calls `write` with each member of a collection and its value, until the reply is too large.
  func each(of collection: StoredCollection?, _ reply: inout Reply, _ write: ([UInt8], [UInt8], inout Reply) -> Void) {
    guard let collection, let records else { return }
    records.walk(RecordRange(.member, of: collection.number)) { name, value in
      write(name.member, value, &reply)
      return !reply.isOverfull
    }
  }

  /// Replies with one scan page of a collection's members; `show` gives the reply elements for each.
  func scanMembers(
    _ kind: StoredCollection.Kind, _ arguments: Arguments, _ reply: inout Reply, _ show: ([UInt8], [UInt8]) -> [[UInt8]]
  ) throws(DataError) {
    let cursor = try ScanOptions.cursor(arguments[1])
    var (found, next): ([[UInt8]], UInt64) = ([], 0)
    if let collection = try collection(arguments.key(0), kind), let records {
      let options = try ScanOptions(arguments, from: 2)
      next = records.page(of: collection, from: cursor, count: options.count) { name, value in
        if options.matches(name) { found += show(name, value) }
      }
    }
    reply.array(2)
    reply.bulk(Array(String(next).utf8))
    reply.array(of: found)
  }

  private func randomFields(
    _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let hash = { () throws(DataError) in try self.collection(arguments.key(0), .hash) }
    guard arguments.count > 1 else {
      return reply.bulkOrNull(try hash().flatMap { records?.randomMember(of: $0, &random)?.name })
    }
    let count = try arguments.randomCount(1)
    let hasValues = arguments.count > 2
    guard !hasValues || arguments.count == 3 && arguments.word(2) == "WITHVALUES" else { throw .syntax }
    guard !hasValues || count.magnitude <= Int64.max / 2 else { throw .randomPairs }
    var chosen: [(name: [UInt8], value: [UInt8])] = []
    if let hash = try hash(), let records { chosen = try records.randomMembers(of: hash, count: count, &random) }
    if hasValues { reply.pairs(chosen.count) } else { reply.array(chosen.count) }
    for field in chosen {
      reply.bulk(field.name)
      if hasValues { reply.bulk(field.value) }
    }
  }

  mutating func changeHash(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .hset, .hmset:
      guard arguments.count % 2 == 1 else { throw command == .hset ? .hsetArguments : .hmsetArguments }
      let places = stride(from: 1, to: arguments.count, by: 2)
      var hash = try collection(key, orNew: .hash, &random, adding: arguments.count / 2)
      try check(members: places.lazy.map { arguments[$0] }, values: places.lazy.map { arguments[$0 + 1] })
      var added = 0
      for place in places where records!.set(hash.member(arguments[place]), arguments[place + 1], in: &hash) {
        added += 1
      }
      hash.count += added
      put(hash, at: key)
      if command == .hset { reply.integer(added) } else { reply.ok() }
    case .hsetnx:
      let isNew = field(arguments[1], of: try collection(key, .hash)) == nil
      if isNew { try setField(arguments[1], arguments[2], of: key, &random) }
      reply.flag(isNew)
    case .hdel:
      guard var hash = try collection(key, .hash) else { return reply.integer(0) }
      let before = hash.count
      for name in arguments.list.dropFirst() where records!.remove(hash.member(name), from: &hash) { hash.count -= 1 }
      put(hash, at: key)
      reply.integer(before - hash.count)
    case .hincrby:
      let amount = try arguments.integer(2)
      let text = field(arguments[1], of: try collection(key, .hash))
      guard let old = text.map({ RedisNumber.integer($0) }) ?? 0 else { throw .fieldNotAnInteger }
      let (sum, overflow) = old.addingReportingOverflow(amount)
      guard !overflow else { throw .overflow }
      try setField(arguments[1], Array(String(sum).utf8), of: key, &random)
      reply.integer(sum)
    default:
      guard let amount = FixedPoint(arguments[2]) else { throw .notAFloat }
      let text = field(arguments[1], of: try collection(key, .hash))
      guard let old = FixedPoint(text ?? [UInt8(ascii: "0")]) else { throw .fieldNotAFloat }
      guard let sum = old.adding(amount)?.text else { throw .infiniteIncrement }
      try setField(arguments[1], sum, of: key, &random)
      reply.bulk(sum)
    }
  }

  private mutating func setField(
    _ name: [UInt8], _ value: [UInt8], of key: Key, _ random: inout RandomSource
  ) throws(DataError) {
    var hash = try collection(key, orNew: .hash, &random, adding: 1)
    try check(members: [name], values: [value])
    if records!.set(hash.member(name), value, in: &hash) { hash.count += 1 }
    put(hash, at: key)
  }
}
