import Raft

/// Sorted set commands.
///
/// Each member has two records: one maps its name to its score, and one orders it by score and name.
extension Store {
  func lookAtSortedSet(_ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .zrange, .zrangebylex, .zrangebyscore, .zrevrange, .zrevrangebylex, .zrevrangebyscore:
      return try showRange(RangeRequest(command, arguments), key, &reply)
    case .zscan: return try scanMembers(.sortedSet, arguments, &reply) { [$0, RedisNumber.bytes(Store.score($1))] }
    case .zcount, .zlexcount:
      let bounds = try RangeBounds(arguments[1], arguments[2], byName: command == .zlexcount)
      guard let set = try collection(key, .sortedSet), let records else { return reply.integer(0) }
      return reply.integer(records.count(in: bounds.range(of: set, in: records)))
    default: break
    }
    let set = try collection(key, .sortedSet)
    switch command {
    case .zcard: reply.integer(set?.count ?? 0)
    case .zmscore:
      reply.array(arguments.count - 1)
      for name in arguments.list.dropFirst() { reply.doubleOrNull(score(of: name, in: set)) }
    case .zrank, .zrevrank:
      guard let set, let records, let score = score(of: arguments[1], in: set) else { return reply.null() }
      var range = RecordRange(.rank, of: set.number)
      range.upper = .rank(score, arguments[1], of: set.number)
      let place = records.count(in: range)
      reply.integer(command == .zrank ? place : set.count - 1 - place)
    default: reply.doubleOrNull(score(of: arguments[1], in: set))
    }
  }

  private static func score(_ value: [UInt8]) -> Double { Double(bitPattern: value.bigEndian(at: 0)) }

  private func score(of name: [UInt8], in set: StoredCollection?) -> Double? {
    set.flatMap { records?.value(of: $0.member(name)) }.map(Store.score)
  }

  private func showRange(_ request: RangeRequest, _ key: Key, _ reply: inout Reply) throws(DataError) {
    let found =
      try collection(key, .sortedSet).flatMap { set in records.map { request.members(of: set, in: $0) } } ?? []
    if request.hasScores { reply.pairs(found.count) } else { reply.array(found.count) }
    for member in found where !reply.isOverfull {
      reply.bulk(member.name)
      if request.hasScores { reply.double(member.score) }
    }
  }

  // MARK: Writes

  mutating func changeSortedSet(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .zadd: try addScores(AddRequest(arguments), key, &random, &reply)
    case .zincrby:
      let amount = try arguments.double(1)
      try addScores(AddRequest(adding: amount, to: arguments[2]), key, &random, &reply)
    case .zrem:
      guard var set = try collection(key, .sortedSet) else { return reply.integer(0) }
      let before = set.count
      for name in arguments.list.dropFirst() {
        if let score = score(of: name, in: set) { remove(name, score, from: &set) }
      }
      put(set, at: key)
      reply.integer(before - set.count)
    case .zpopmin, .zpopmax:
      guard arguments.count <= 2 else { throw .syntax }
      let count = arguments.count == 2 ? try arguments.count(1) : nil
      let found = try removeRange(
        key, RangeRequest(first: count ?? 1, isReversed: command == .zpopmax), limit: Store.fullReply)
      if count == nil { reply.array(2 * found.count) } else { reply.pairs(found.count) }
      for member in found {
        reply.bulk(member.name)
        reply.double(member.score)
      }
    default: reply.integer(try removeRange(key, RangeRequest(removing: command, arguments)).count)
    }
  }

  private mutating func removeRange(
    _ key: Key, _ request: RangeRequest, limit: Int = .max
  ) throws(DataError) -> [(name: [UInt8], score: Double)] {
    guard var set = try collection(key, .sortedSet) else { return [] }
    let found = request.members(of: set, in: records!, limit: limit)
    for member in found { remove(member.name, member.score, from: &set) }
    put(set, at: key)
    return found
  }

  private mutating func remove(_ name: [UInt8], _ score: Double, from set: inout StoredCollection) {
    records!.remove(set.member(name), from: &set)
    records!.remove(.rank(score, name, of: set.number), from: &set)
    set.count -= 1
  }

  private mutating func addScores(
    _ request: AddRequest, _ key: Key, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let found = try collection(key, .sortedSet)
    guard found != nil || request.condition != .ifPresent else {
      return request.increments ? reply.null() : reply.integer(0)
    }
    var set = try collection(key, orNew: .sortedSet, &random, adding: request.pairs.count)
    try check(members: request.pairs.lazy.map { $0.name })
    var (added, changed, last): (Int, Int, Double?) = (0, 0, nil)
    for pair in request.pairs {
      let old = score(of: pair.name, in: set)
      let new = request.increments ? (old ?? 0) + pair.score : pair.score
      guard !new.isNaN else { throw .scoreIsNoNumber }
      guard request.changes(old, to: new) else { continue }
      last = new
      if let old, old == new { continue }
      if let old { records!.remove(.rank(old, pair.name, of: set.number), from: &set) }
      if old == nil { added += 1 } else { changed += 1 }
      var value: [UInt8] = []
      value.append(bigEndian: new.bitPattern)
      records!.set(set.member(pair.name), value, in: &set)
      records!.set(.rank(new, pair.name, of: set.number), [], in: &set)
    }
    set.count += added
    put(set, at: key)
    if request.increments {
      reply.doubleOrNull(last)
    } else {
      reply.integer(request.countsChanges ? added + changed : added)
    }
  }
}

extension Reply {
  fileprivate mutating func doubleOrNull(_ value: Double?) {
    if let value { double(value) } else { null() }
  }
}

/// A parsed `ZADD` or `ZINCRBY`.
private struct AddRequest {
  var condition = PutCondition.always
  var isOnlyRaised = false
  var isOnlyLowered = false
  var countsChanges = false
  var increments = false
  var pairs: [(score: Double, name: [UInt8])] = []

  init(adding amount: Double, to name: [UInt8]) {
    increments = true
    pairs = [(amount, name)]
  }

  init(_ arguments: Arguments) throws(DataError) {
    var place = 1
    var isConflicting = false
    options: while place < arguments.count {
      switch arguments.word(place) {
      case "NX":
        isConflicting = isConflicting || condition == .ifPresent
        condition = .ifAbsent
      case "XX":
        isConflicting = isConflicting || condition == .ifAbsent
        condition = .ifPresent
      case "GT": isOnlyRaised = true
      case "LT": isOnlyLowered = true
      case "CH": countsChanges = true
      case "INCR": increments = true
      default: break options
      }
      place += 1
    }
    guard place < arguments.count, (arguments.count - place) % 2 == 0 else { throw .syntax }
    if isConflicting { throw .addConditions }
    let bounds = [isOnlyRaised, isOnlyLowered, condition == .ifAbsent].filter { $0 }.count
    if bounds > 1 { throw .addBounds }
    if increments, arguments.count - place > 2 { throw .addIncrement }
    while place < arguments.count {
      pairs.append((try arguments.double(place), arguments[place + 1]))
      place += 2
    }
  }

  /// Whether a member gets the new score; `old` is nil for a new member.
  func changes(_ old: Double?, to new: Double) -> Bool {
    guard let old else { return condition != .ifPresent }
    return condition != .ifAbsent && !(isOnlyRaised && new <= old) && !(isOnlyLowered && new >= old)
  }
}
