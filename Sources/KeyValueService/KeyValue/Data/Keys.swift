import Raft

/// Commands for keys of any type.
extension Store {
  func lookAtKeys(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply, isLogged: Bool
  ) throws(DataError) {
    switch command {
    case .exists, .touch: reply.integer(arguments.list.reduce(0) { holds(Key($1)) ? $0 + 1 : $0 })
    case .type: reply.status(typeName(of: arguments.key(0)))
    case .ttl, .pttl, .expiretime, .pexpiretime: lookAtDeadline(command, arguments.key(0), &reply)
    case .dbsize: reply.integer(keyCount)
    case .keys:
      let pattern = GlobPattern(arguments[0])
      reply.array(of: sortedNames { pattern.matches($0) })
    case .randomkey: reply.bulkOrNull(randomKey(&random, isLogged: isLogged)?.bytes)
    case .scan: try scan(arguments, &reply, isLogged: isLogged)
    case .tokens:
      reply.array(arguments.count)
      for key in arguments.list { reply.integer(token(of: Key(key))) }
    default: reply.literal(arguments[0])
    }
  }

  private func typeName(of key: Key) -> StaticString {
    if length(of: key) != nil { return "string" }
    return collection(key)?.kind.name ?? "none"
  }

  private func sortedNames(where isWanted: (Key) -> Bool) -> [[UInt8]] {
    var keys = sortedKeys(where: isWanted).map(\.bytes)
    guard let records, records.collectionCount > 0 else { return keys }
    records.walk(RecordRange(.collection)) { name, _ in
      if isWanted(name.key) { keys.append(name.key.bytes) }
      return true
    }
    return keys.sorted { $0.lexicographicallyPrecedes($1) }
  }

  private func randomKey(_ random: inout RandomSource, isLogged: Bool) -> Key? {
    guard keyCount > 0 else { return nil }
    let number = Int(random.next(below: UInt64(keyCount)))
    // The order of keys in memory differs between replicas.
    if isLogged || prepared != nil { return Key(sortedNames { _ in true }[number]) }
    if number < table.count { return table.randomKey(&random) }
    var found: Key?
    for start in [random.next(), 0] where found == nil {
      var lower = [RecordName.Kind.collection.rawValue]
      lower.append(bigEndian: start)
      var range = RecordRange(.collection)
      range.lower = RecordName(lower)
      records?.walk(range) { name, _ in
        found = name.key
        return false
      }
    }
    return found
  }

  // MARK: Scanning

  /// The cursor bit for keys that hold a collection, which are scanned after the strings.
  private static let collectionsMark: UInt64 = 1 << 50

  private func scan(_ arguments: Arguments, _ reply: inout Reply, isLogged: Bool) throws(DataError) {
    let cursor = try ScanOptions.cursor(arguments[0])
    let options = try ScanOptions(arguments, from: 1, allowsType: true)
    var (keys, next): ([[UInt8]], UInt64) = ([], 0)
    func isWanted(_ key: Key) -> Bool {
      options.matches(key) && (options.type == nil || options.type == "\(typeName(of: key))")
    }
    if isLogged || prepared != nil {
      keys = sortedNames(where: isWanted)
    } else {
      var seen = 0
      func visit(_ key: Key) {
        seen += 1
        if isWanted(key) { keys.append(key.bytes) }
      }
      let isAmongStrings = cursor & Store.collectionsMark == 0
      if isAmongStrings { next = table.page(from: cursor, count: options.count, visit) }
      if next == 0, let records, records.collectionCount > 0 {
        // Collection keys come next, starting on this page if it is not full.
        next = Store.collectionsMark
        if !isAmongStrings || seen < options.count {
          next = records.page(ofKeysFrom: isAmongStrings ? 0 : cursor, limit: options.count - seen, visit)
          if next != 0 { next |= Store.collectionsMark }
        }
      }
    }
    reply.array(2)
    reply.bulk(Array(String(next).utf8))
    reply.array(of: keys)
  }

  // MARK: Writes

  mutating func changeKeys(
    _ command: DataCommand, _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    switch command {
    case .del, .unlink:
      var removed = 0
      for key in arguments.list where removeAny(Key(key)) { removed += 1 }
      reply.integer(removed)
    case .flushall, .flushdb:
      guard arguments.count == 0 || arguments.count == 1 && ["SYNC", "ASYNC"].contains(arguments.word(0)) else {
        throw .syntax
      }
      removeEverything()
      reply.ok()
    case .persist:
      let expires = records!.deadline(of: arguments.key(0)) != nil
      if expires { records!.setDeadline(nil, of: arguments.key(0)) }
      reply.flag(expires)
    case .rename, .renamenx: try rename(command, arguments.key(0), to: arguments.key(1), &reply)
    case .copy: try copy(arguments, &random, &reply)
    default: try changeDeadline(command, arguments, &reply)
    }
  }

  private mutating func removeEverything() {
    let clock = records!.clock
    if prepared == nil {
      table = Table(tables)
      hashSum = 0
    } else {
      for key in sortedKeys(where: { _ in true }) { _ = remove(key) }
    }
    records = Records(in: tables)
    records!.advance(to: clock)
  }

  private mutating func rename(
    _ command: DataCommand, _ source: Key, to target: Key, _ reply: inout Reply
  ) throws(DataError) {
    guard holds(source) else { throw .noSuchKey }
    if command == .renamenx, holds(target) { return reply.flag(false) }
    if source != target {
      let deadline = records!.deadline(of: source)
      removeAny(target)
      if let value = read(source) {
        removeAny(source)
        set(target, value)
      } else if let collection = collection(source) {
        records!.setDeadline(nil, of: source)
        records!.remove(.collection(source))
        put(collection, at: target)
      }
      records!.setDeadline(deadline, of: target)
    }
    if command == .rename { reply.ok() } else { reply.flag(true) }
  }

  private mutating func copy(
    _ arguments: Arguments, _ random: inout RandomSource, _ reply: inout Reply
  ) throws(DataError) {
    let (source, target) = (arguments.key(0), arguments.key(1))
    var replaces = false
    var place = 2
    while place < arguments.count {
      if arguments.word(place) == "REPLACE" {
        replaces = true
      } else if arguments.word(place) == "DB", place + 1 < arguments.count {
        place += 1
        guard try arguments.integer(place) == 0 else { throw .otherDatabase }
      } else {
        throw .syntax
      }
      place += 1
    }
    guard source != target else { throw .sameKey }
    guard holds(source), replaces || !holds(target) else { return reply.flag(false) }
    let deadline = records!.deadline(of: source)
    removeAny(target)
    if let value = read(source) {
      set(target, value)
    } else if let collection = collection(source) {
      var copied = newCollection(collection.kind, &random)
      (copied.count, copied.first) = (collection.count, collection.first)
      var elements: [(RecordName, [UInt8])] = []
      records!.walk(RecordRange(elementsOf: collection.number)) { name, value in
        elements.append((name.element(of: copied.number), value))
        return true
      }
      for (name, value) in elements { records!.set(name, value, in: &copied) }
      put(copied, at: target)
    }
    records!.setDeadline(deadline, of: target)
    reply.flag(true)
  }
}

extension StoredCollection.Kind {
  /// The reply to `TYPE`.
  var name: StaticString {
    switch self {
    case .list: "list"
    case .set: "set"
    case .hash: "hash"
    case .sortedSet: "zset"
    }
  }
}
