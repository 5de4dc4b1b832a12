import Raft

/// List commands.
///
/// Elements are stored at consecutive positions from an arbitrary start, so both ends grow and shrink without moving
/// the rest. An insertion or removal in the middle shifts the elements on the shorter side.
extension Store {
  func lookAtList(_ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .llen: reply.integer(try collection(key, .list)?.count ?? 0)
    case .lindex:
      guard let list = try collection(key, .list) else { return reply.null() }
      let place = try arguments.integer(1)
      reply.bulkOrNull(list.place(place).flatMap { records?.value(of: list.item($0)) })
    case .lpos: try search(arguments, &reply)
    default:
      _ = (try arguments.integer(1), try arguments.integer(2))
      guard let list = try collection(key, .list), let range = try arguments.range(1, 2, of: list.count) else {
        return reply.array(0)
      }
      reply.array(range.count)
      records?.walk(list.items(range)) { _, value in
        reply.bulk(value)
        return !reply.isOverfull
      }
    }
  }

  /// `LPOS`: the indices of the elements equal to a value, searching from either end.
  private func search(_ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    var (rank, count, longest): (Int64, Int64?, Int64) = (1, nil, 0)
    var place = 2
    while place < arguments.count {
      guard place + 1 < arguments.count else { throw .syntax }
      switch arguments.word(place) {
      case "RANK":
        rank = try arguments.integer(place + 1)
        guard rank != 0 else { throw .rankIsZero }
      case "COUNT":
        count = try arguments.integer(place + 1, orElse: .negativeCount)
        guard count! >= 0 else { throw .negativeCount }
      case "MAXLEN":
        longest = try arguments.integer(place + 1, orElse: .negativeLength)
        guard longest >= 0 else { throw .negativeLength }
      default: throw .syntax
      }
      place += 2
    }
    var found: [Int] = []
    if let list = try collection(arguments.key(0), .list) {
      var (looked, left): (Int64, UInt64) = (0, rank.magnitude - 1)
      let wanted = count.map { $0 == 0 ? .max : $0 } ?? 1
      records?.walk(list.items(0..<list.count), backwards: rank < 0) { _, value in
        defer { looked += 1 }
        if longest > 0, looked == longest { return false }
        guard value == arguments[1] else { return true }
        if left > 0 {
          left -= 1
          return true
        }
        found.append(rank < 0 ? list.count - 1 - Int(looked) : Int(looked))
        return Int64(found.count) < wanted
      }
    }
    guard count != nil else {
      if let first = found.first { reply.integer(first) } else { reply.null() }
      return
    }
    reply.array(found.count)
    for place in found { reply.integer(place) }
  }

  // MARK: Writes

  mutating func changeList(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let key = arguments.key(0)
    switch command {
    case .lpush, .rpush: reply.integer(try push(arguments.list.dropFirst(), command == .lpush, key, &random))
    case .lpushx, .rpushx:
      guard try collection(key, .list) != nil else { return reply.integer(0) }
      reply.integer(try push(arguments.list.dropFirst(), command == .lpushx, key, &random))
    case .lpop, .rpop: try pop(command, arguments, &reply)
    case .lset:
      guard var list = try collection(key, .list) else { throw .noSuchKey }
      guard let place = list.place(try arguments.integer(1)) else { throw .indexOutOfRange }
      try check(members: [], values: [arguments[2]])
      records!.set(list.item(place), arguments[2], in: &list)
      put(list, at: key)
      reply.ok()
    case .ltrim:
      _ = (try arguments.integer(1), try arguments.integer(2))
      guard var list = try collection(key, .list) else { return reply.ok() }
      guard let kept = try arguments.range(1, 2, of: list.count) else {
        removeAny(key)
        return reply.ok()
      }
      for place in 0..<kept.lowerBound { records!.remove(list.item(place), from: &list) }
      for place in kept.upperBound..<list.count { records!.remove(list.item(place), from: &list) }
      list.first += Int64(kept.lowerBound)
      list.count = kept.count
      put(list, at: key)
      reply.ok()
    case .lrem: try removeValues(arguments, &reply)
    case .linsert: try insert(arguments, &reply)
    default: try move(command, arguments, &random, &reply)
    }
  }

  /// Pushes values onto one end, in order, and returns the new length.
  private mutating func push(
    _ values: some Collection<[UInt8]>, _ isLeft: Bool, _ key: Key, _ random: inout RandomSource
  ) throws(DataError) -> Int {
    var list = try collection(key, orNew: .list, &random, adding: values.count)
    try check(members: [], values: values)
    for value in values {
      if isLeft { list.first -= 1 }
      records!.set(list.item(isLeft ? 0 : list.count), value, in: &list)
      list.count += 1
    }
    put(list, at: key)
    return list.count
  }

  /// Pops an element from one end of a non-empty list.
  private mutating func take(_ list: inout StoredCollection, _ isLeft: Bool) -> [UInt8] {
    let name = list.item(isLeft ? 0 : list.count - 1)
    let value = records!.value(of: name) ?? []
    records!.remove(name, from: &list)
    if isLeft { list.first += 1 }
    list.count -= 1
    return value
  }

  private mutating func pop(
    _ command: DataCommand, _ arguments: Arguments, _ reply: inout Reply
  ) throws(DataError) {
    guard arguments.count <= 2 else { throw command == .lpop ? .lpopArguments : .rpopArguments }
    let count = arguments.count == 2 ? try arguments.count(1) : nil
    let key = arguments.key(0)
    guard var list = try collection(key, .list) else { return count == nil ? reply.null() : reply.nullArray() }
    if let count {
      var (taken, bytes): ([[UInt8]], Int) = ([], 0)
      while taken.count < count, list.count > 0, bytes <= Store.fullReply {
        taken.append(take(&list, command == .lpop))
        bytes += taken.last!.count + 8
      }
      reply.array(of: taken)
    } else {
      reply.bulk(take(&list, command == .lpop))
    }
    put(list, at: key)
  }

  private mutating func move(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    var ends = (fromLeft: false, toLeft: true)
    if command == .lmove {
      func isLeft(_ place: Int) throws(DataError) -> Bool {
        let word = arguments.word(place)
        guard word == "LEFT" || word == "RIGHT" else { throw .syntax }
        return word == "LEFT"
      }
      ends = (try isLeft(2), try isLeft(3))
    }
    let (source, target) = (arguments.key(0), arguments.key(1))
    guard var list = try collection(source, .list) else { return reply.null() }
    let other = try collection(target, .list)
    guard source == target || other?.count ?? 0 < Records.mostElements else { throw .tooManyElements }
    let value = take(&list, ends.fromLeft)
    let deadline = records!.deadline(of: source)
    put(list, at: source)
    _ = try push(CollectionOfOne(value), ends.toLeft, target, &random)
    // A single-element list that is moved onto itself keeps its expiry time.
    if source == target, list.count == 0 { records!.setDeadline(deadline, of: source) }
    reply.bulk(value)
  }

  private mutating func insert(_ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    let word = arguments.word(1)
    guard word == "BEFORE" || word == "AFTER" else { throw .syntax }
    let key = arguments.key(0)
    guard var list = try collection(key, .list) else { return reply.integer(0) }
    guard list.count < Records.mostElements else { throw .tooManyElements }
    try check(members: [], values: [arguments[3]])
    var (place, isFound) = (0, false)
    records!.walk(list.items(0..<list.count)) { _, value in
      isFound = value == arguments[2]
      if !isFound { place += 1 }
      return !isFound
    }
    guard isFound else { return reply.integer(-1 as Int64) }
    if word == "AFTER" { place += 1 }
    let isLeft = place < list.count / 2
    let moved = values(of: list, isLeft ? 0..<place : place..<list.count)
    if isLeft { list.first -= 1 }
    for (offset, value) in moved.enumerated() {
      records!.set(list.item(isLeft ? offset : place + 1 + offset), value, in: &list)
    }
    records!.set(list.item(place), arguments[3], in: &list)
    list.count += 1
    put(list, at: key)
    reply.integer(list.count)
  }

  private func values(of list: StoredCollection, _ range: Range<Int>) -> [[UInt8]] {
    var values: [[UInt8]] = []
    values.reserveCapacity(range.count)
    records?.walk(list.items(range)) { _, value in
      values.append(value)
      return true
    }
    return values
  }

  private mutating func removeValues(_ arguments: Arguments, _ reply: inout Reply) throws(DataError) {
    let count = try arguments.integer(1)
    let key = arguments.key(0)
    guard var list = try collection(key, .list) else { return reply.integer(0) }
    var (found, place) = ([Int](), 0)
    records!.walk(list.items(0..<list.count), backwards: count < 0) { _, value in
      if value == arguments[2] { found.append(count < 0 ? list.count - 1 - place : place) }
      place += 1
      return count == 0 || found.count < Int(clamping: count.magnitude)
    }
    guard let first = found.min(), let last = found.max() else { return reply.integer(0) }
    // Close the gaps by shifting the remaining elements on the shorter side.
    let gaps = Set(found)
    let isLeft = last < list.count - first
    let side = isLeft ? 0..<last + 1 : first..<list.count
    let staying = zip(side, values(of: list, side)).filter { !gaps.contains($0.0) }.map(\.1)
    let start = isLeft ? side.upperBound - staying.count : first
    for (offset, value) in staying.enumerated() { records!.set(list.item(start + offset), value, in: &list) }
    for place in isLeft ? 0..<start : start + staying.count..<list.count {
      records!.remove(list.item(place), from: &list)
    }
    if isLeft { list.first += Int64(found.count) }
    list.count -= found.count
    put(list, at: key)
    reply.integer(found.count)
  }
}

extension StoredCollection {
  /// Resolves an index, which counts from the end if it is negative; nil if it is out of range.
  fileprivate func place(_ number: Int64) -> Int? {
    let place = number < 0 ? number + Int64(count) : number
    return place >= 0 && place < Int64(count) ? Int(place) : nil
  }

  fileprivate func items(_ range: Range<Int>) -> RecordRange {
    RecordRange(from: item(range.lowerBound), to: item(range.upperBound))
  }
}
