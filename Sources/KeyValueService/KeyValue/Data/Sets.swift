import Raft

/// Set commands.
extension Store {
  func lookAtSets(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    switch command {
    case .sinter, .sunion, .sdiff:
      let found = try combine(SetOperation(command), arguments.list.map { Key($0) })
      reply.set(found.count)
      for name in found where !reply.isOverfull { reply.bulk(name) }
      return
    case .sintercard: return reply.integer(try countCommon(arguments))
    case .sscan: return try scanMembers(.set, arguments, &reply) { name, _ in [name] }
    default: break
    }
    if command == .srandmember { return try randomMembers(arguments, &random, &reply) }
    let set = try collection(arguments.key(0), .set)
    switch command {
    case .scard: reply.integer(set?.count ?? 0)
    case .sismember: reply.flag(has(arguments[1], set))
    case .smismember:
      reply.array(arguments.count - 1)
      for name in arguments.list.dropFirst() { reply.flag(has(name, set)) }
    default:
      reply.set(set?.count ?? 0)
      each(of: set, &reply) { $2.bulk($0) }
    }
  }

  private func has(_ name: [UInt8], _ set: StoredCollection?) -> Bool {
    set.map { records?.value(of: $0.member(name)) != nil } ?? false
  }

  private func randomMembers(
    _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    guard arguments.count > 1 else {
      let set = try collection(arguments.key(0), .set)
      return reply.bulkOrNull(set.flatMap { records?.randomMember(of: $0, &random)?.name })
    }
    guard arguments.count == 2 else { throw .syntax }
    let count = try arguments.randomCount(1)
    guard let set = try collection(arguments.key(0), .set), let records else { return reply.array(0) }
    reply.array(of: try records.randomMembers(of: set, count: count, &random).map { $0.name })
  }

  // MARK: Several sets

  private enum SetOperation {
    case intersection, union, difference

    init(_ command: DataCommand) {
      switch command {
      case .sinter, .sinterstore: self = .intersection
      case .sunion, .sunionstore: self = .union
      default: self = .difference
      }
    }
  }

  /// The result of a set operation, in hash order.
  private func combine(_ operation: SetOperation, _ keys: [Key], limit: Int = .max) throws(DataError) -> [[UInt8]] {
    var sets: [StoredCollection?] = []
    for key in keys { sets.append(try collection(key, .set)) }
    guard let records else { return [] }
    var found: [[UInt8]] = []
    switch operation {
    case .union:
      var seen: Set<[UInt8]> = []
      for set in sets {
        guard let set else { continue }
        records.walk(RecordRange(.member, of: set.number)) { name, _ in
          if seen.insert(name.member).inserted { found.append(name.member) }
          return true
        }
      }
    case .intersection:
      let all = sets.compactMap { $0 }
      guard all.count == sets.count, let smallest = all.min(by: { $0.count < $1.count }) else { return [] }
      records.walk(RecordRange(.member, of: smallest.number)) { name, _ in
        if all.allSatisfy({ records.value(of: $0.member(name.member)) != nil }) { found.append(name.member) }
        return found.count < limit
      }
    case .difference:
      guard let first = sets[0] else { return [] }
      records.walk(RecordRange(.member, of: first.number)) { name, _ in
        if !sets.dropFirst().contains(where: { has(name.member, $0) }) { found.append(name.member) }
        return true
      }
    }
    return found
  }

  private func countCommon(_ arguments: Arguments) throws(DataError) -> Int {
    guard let count = RedisNumber.integer(arguments[0]), count > 0 else { throw .noKeys }
    guard count <= Int64(arguments.count - 1) else { throw .tooFewKeys }
    var (limit, place) = (0, 1 + Int(count))
    while place < arguments.count {
      guard arguments.word(place) == "LIMIT", place + 1 < arguments.count else { throw .syntax }
      limit = Int(try arguments.integer(place + 1, orElse: .negativeLimit))
      guard limit >= 0 else { throw .negativeLimit }
      place += 2
    }
    let keys = (1...Int(count)).map { arguments.key($0) }
    return try combine(.intersection, keys, limit: limit == 0 ? .max : limit).count
  }

  // MARK: Writes

  mutating func changeSet(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .sadd: reply.integer(try add(arguments.list.dropFirst(), to: key, &random))
    case .srem:
      guard var set = try collection(key, .set) else { return reply.integer(0) }
      let before = set.count
      for name in arguments.list.dropFirst() where records!.remove(set.member(name), from: &set) { set.count -= 1 }
      put(set, at: key)
      reply.integer(before - set.count)
    case .spop: try popMembers(arguments, &random, &reply)
    case .smove:
      let (target, name) = (arguments.key(1), arguments[2])
      guard var set = try collection(key, .set) else { return reply.flag(false) }
      _ = try collection(target, .set)
      guard has(name, set) else { return reply.flag(false) }
      if key != target {
        _ = try add([name], to: target, &random)
        records!.remove(set.member(name), from: &set)
        set.count -= 1
        put(set, at: key)
      }
      reply.flag(true)
    default:
      let found = try combine(SetOperation(command), arguments.list.dropFirst().map { Key($0) })
      removeAny(key)
      reply.integer(found.isEmpty ? 0 : try add(found, to: key, &random))
    }
  }

  private mutating func add(
    _ names: some Collection<[UInt8]>, to key: Key, _ random: inout RandomSource
  ) throws(DataError) -> Int {
    var set = try collection(key, orNew: .set, &random, adding: names.count)
    try check(members: names)
    let before = set.count
    for name in names where records!.set(set.member(name), [], in: &set) { set.count += 1 }
    put(set, at: key)
    return set.count - before
  }

  private mutating func popMembers(
    _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    guard arguments.count <= 2 else { throw .syntax }
    let count = arguments.count == 2 ? try arguments.count(1) : nil
    let key = arguments.key(0)
    guard var set = try collection(key, .set) else { return count == nil ? reply.null() : reply.set(0) }
    var (taken, bytes): ([[UInt8]], Int) = ([], 0)
    while taken.count < count ?? 1, set.count > 0, bytes <= Store.fullReply,
      let name = records!.randomMember(of: set, &random)?.name
    {
      taken.append(name)
      bytes += name.count
      records!.remove(set.member(name), from: &set)
      set.count -= 1
    }
    put(set, at: key)
    guard count != nil else { return reply.bulkOrNull(taken.first) }
    reply.set(taken.count)
    for name in taken { reply.bulk(name) }
  }
}
