import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

@Suite("Transactions")
struct TransactionTests {
  /// A reply as strings to compare in tests. An error is reduced to its first word.
  static func words(_ reply: Reply) -> [String] {
    IteratorSequence(reply.parts).map { part in
      switch part {
      case .status(let word): String(decoding: word, as: UTF8.self)
      case .error(let text): "!" + String(decoding: text.prefix { $0 != 0x20 }, as: UTF8.self)
      case .integer(let value): "\(value)"
      case .bulk(let value): String(decoding: value, as: UTF8.self)
      case .double(let value): "\(value)"
      case .null, .nullArray: "nothing"
      case .array(let count): "[\(count)]"
      case .set(let count): "{\(count)}"
      case .map(let count), .pairs(let count): "<\(count)>"
      case .literal(let bytes): String(decoding: bytes, as: UTF8.self)
      }
    }
  }

  @Test("Large replies stop no write, except in an entry that was executed that way", arguments: [false, true])
  func largeReplies(isOldEntry: Bool) throws {
    func call(_ command: DataCommand, _ words: String...) -> Transaction.Call {
      Transaction.Call(command, words.map { Array($0.utf8) })
    }
    let large = String(repeating: "x", count: 8 << 20)
    var transaction = Transaction(
      [call(.set, "big", large), call(.get, "big"), call(.incr, "n"), call(.getdel, "big"), call(.get, "n")],
      isQueued: true, seed: 1)
    transaction.endsAtFullReply = isOldEntry
    guard
      case .transaction(let decoded) = try Command(decoding: command(1, 1, .transaction(transaction)).encoded())
        .operation
    else { throw CodingError.unknownKind(0) }
    var store = TestStore(in: .memory)
    #expect(Self.words(store.store.execute(decoded)).suffix(3) == [isOldEntry ? "!ERR" : "1", "!ERR", "!ERR"])
    #expect((store.store.read(Key("big")) == nil) != isOldEntry)
  }

  @Test("The same commands give the same replies and digests in every storage engine, and after a restore")
  func agreement() throws {
    for seed in 1...12 as ClosedRange<UInt64> {
      var random = RandomSource(seed: seed)
      var stores = (TableKind.available + [.memory]).map { TestStore(in: $0) }
      for step in 1...1_500 as ClosedRange<UInt64> {
        var transaction = random.transaction()
        transaction.time = 1_000 * Int64(step)
        let sent = command(1 + random.next(below: 5), step, .transaction(transaction))
        let decoded = try Command(decoding: sent.encoded())
        #expect(decoded == sent && sent.encoded().count == sent.encodedSize)
        #expect(sent.operation.isTimed)
        for place in stores.indices { stores[place].index += 1 }
        let outcomes = stores.indices.map { stores[$0].store.apply(decoded, at: LogIndex(step)) }
        #expect(outcomes.allSatisfy { $0 == outcomes[0] }, "\(transaction)")
        #expect(stores.allSatisfy { $0.store.digest == stores[0].store.digest }, "\(transaction)")
        if case .executed(.reply(let reply)) = outcomes[0] { #expect(try Reply(decoding: reply.bytes) == reply) }
        guard step % 250 == 0 else { continue }
        let snapshots = stores.map { Array($0.store.snapshot(chunkBytes: 555).joined()) }
        #expect(snapshots.allSatisfy { $0 == snapshots[0] })
        #expect(snapshots[0][4] == 2)
        var restorer = SnapshotRestorer()
        try restorer.consume(snapshots[0])
        stores[stores.count - 1].store = try restorer.finish()
      }
    }
  }

  @Test("A store uses snapshot format 1 until its first transaction, and format 2 afterwards")
  func formats() throws {
    var test = randomStore(seed: 5, commands: 100)
    let old = Array(test.store.snapshot().joined())
    #expect(old[4] == 1 && !test.store.hasTransactions)
    var restorer = SnapshotRestorer()
    try restorer.consume(old)
    test.store = try restorer.finish()
    #expect(test.ask("LPUSH", "new", "x") == ["1"])
    #expect(Array(test.store.snapshot().joined())[4] == 2 && test.store.hasTransactions)
  }

  @Test("A transaction runs atomically, or not at all if a watched key has changed", arguments: TableKind.available)
  func watching(in kind: TableKind) {
    for (change, isChange) in [
      (["SET", "a", "2"], true), (["SET", "a", "1"], false), (["DEL", "a"], true), (["EXPIRE", "a", "9"], true),
      (["SET", "b", "2"], false), (["RPUSH", "l", "y"], true), (["LSET", "l", "0", "y"], true), (["RPOP", "l"], true),
      (["RENAME", "l", "m"], true), (["SADD", "none", "x"], true), (["GET", "a"], false),
    ] {
      var test = TestStore(in: kind)
      _ = (test.ask("SET", "a", "1"), test.ask("RPUSH", "l", "x"))
      let keys = [Key("a"), Key("l"), Key("none")]
      let watched = keys.map { Transaction.Watched($0, token: test.store.token(of: $0)) }
      #expect(test.ask("TOKENS", "a", "l", "none") == ["[3]"] + watched.map { "\($0.token)" })
      _ = test.ask(change)
      let calls = [Transaction.Call(.incr, [bytes("n")]), Transaction.Call(.lpush, [bytes("n"), []])]
      let result = test.run(.transaction(Transaction(calls, watched: watched, isQueued: true, seed: 1)))
      guard case .reply(let reply) = result else { return #expect(Bool(false), "\(String(describing: result))") }
      #expect(Self.words(reply) == (isChange ? ["nothing"] : ["[2]", "1", "!WRONGTYPE"]), "\(change)")
      #expect(test.store.read(Key("n")) == (isChange ? nil : bytes("1")))
    }
  }

  @Test("A watched key that has expired counts as changed, however many expire with it", arguments: TableKind.available)
  func watchingWhatExpires(in kind: TableKind) {
    var test = TestStore(in: kind)
    test.pass(to: 1_000)
    for number in 0..<1_500 { _ = test.ask("SET", "k\(number)", "v", "PX", "100") }
    _ = test.ask("SET", "lock", "mine", "PX", "150")
    let watched = [Transaction.Watched(Key("lock"), token: test.store.token(of: Key("lock")))]
    var transaction = Transaction(
      [Transaction.Call(.incr, [bytes("n")])], watched: watched, isQueued: true, seed: 1)
    transaction.time = 1_200
    guard case .reply(let reply) = test.run(.transaction(transaction)) else { return #expect(Bool(false)) }
    #expect(Self.words(reply) == ["nothing"])
  }

  @Test("Many small collections that expire together are swept in few entries", arguments: TableKind.available)
  func sweeping(in kind: TableKind) {
    var test = TestStore(in: kind)
    test.pass(to: 1_000)
    for number in 0..<600 { _ = test.ask("HSET", "h\(number)", "a", "1", "b", "2") }
    for number in 0..<600 { _ = test.ask("PEXPIRE", "h\(number)", "100") }
    var entries = 0
    while test.store.nextExpiry != nil, entries < 100 {
      test.pass(to: 1_200)
      entries += 1
    }
    #expect(entries < 10 && test.store.records?.count == 0)
  }

  @Test("String operations account for collections and expiring keys", arguments: TableKind.available)
  func plainOperations(in kind: TableKind) {
    var test = TestStore(in: kind)
    let key = Key("l")
    func fill() { _ = (test.ask("DEL", "l"), test.ask("RPUSH", "l", "x")) }
    fill()
    for operation in [
      .get(key), .length(key), .append(key, [1]), .increment(key, by: 1), .exchange(key, [1], .always),
      .compareAndSwap(key, expected: nil, new: [1]),
    ] as [Operation] {
      #expect(test.run(operation) == .refused(.wrongType))
    }
    #expect(test.store.answer(.value(key)) == .refused(.wrongType))
    #expect(test.store.answer(.presence(NonEmpty([key])!)) == .present(1))
    #expect(test.run(.exchange(key, [1], .ifAbsent)) == .exchanged(false, old: nil))
    #expect(test.run(.exchange(key, [1], .ifPresent)) == .exchanged(true, old: nil))
    #expect(test.ask("TYPE", "l") == ["string"])
    fill()
    #expect(test.run(.delete(key)) == .deleted(existed: true) && test.store.keyCount == 0)
    fill()
    #expect(test.run(.put(key, [1])) == .stored && test.store.read(key) == [1] && test.store.keyCount == 1)
    _ = test.ask("EXPIRE", "l", "5")
    #expect(test.run(.append(key, [2])) == .appended(length: 2) && test.ask("TTL", "l") == ["5"])
    #expect(test.run(.put(key, [1])) == .stored && test.ask("TTL", "l") == ["-1"])
  }

  @Test(
    "Keys expire by log time only, and removed collections are swept gradually", arguments: TableKind.available)
  func expiry(in kind: TableKind) {
    var test = TestStore(in: kind)
    test.pass(to: 1_000)
    for number in 0..<2_500 { _ = test.ask("SET", "k\(number)", "v", "PX", "\(100 + number % 3)") }
    #expect(test.store.nextExpiry == 1_100 && test.store.keyCount == 2_500)
    test.pass(to: 1_099)
    #expect(test.store.keyCount == 2_500 && test.ask("PTTL", "k0") == ["1"])
    test.pass(to: 1_200)
    #expect(test.store.keyCount == 1_500 && test.store.nextExpiry! <= 1_200)
    // A command does not see an expired key, even if the entry did not sweep it.
    #expect(test.ask("EXISTS", "k2499", at: 1_200) == ["0"])
    test.pass(to: 1_150)
    #expect(test.store.keyCount == 0 && test.store.nextExpiry == nil && test.store.records?.clock == 1_200)

    let members = (0..<12_000).map { "m\($0)" }
    #expect(test.ask(["SADD", "s"] + members) == ["12000"])
    #expect(test.ask("DEL", "s") == ["1"] && test.store.keyCount == 0)
    var entries = 0
    while test.store.nextExpiry != nil, entries < 100 {
      test.pass(to: 1_200)
      entries += 1
    }
    #expect((2..<20).contains(entries) && test.store.records?.count == 0)
    #expect(test.store.contentDigest == Store().contentDigest)
  }

  @Test("Collections and expiry times move with their keys", arguments: TableKind.available)
  func moving(in kind: TableKind) throws {
    var (old, new) = (TestStore(in: kind), TestStore(in: kind))
    old.pass(to: 5_000)
    new.pass(to: 5_000)
    for number in 0..<40 {
      _ = old.ask("RPUSH", "l\(number)", "a", "b", "\(number)")
      _ = old.ask("ZADD", "z\(number)", "1", "a", "2", "b")
      _ = old.ask("SET", "t\(number)", "v", "EX", "50")
      _ = old.ask("EXPIRE", "z\(number)", "50")
    }
    #expect(new.run(.reroute(GroupID(1), from: ShardTests.one, to: ShardTests.two)) == .done)
    #expect(old.run(.reroute(.first, from: ShardTests.one, to: ShardTests.two)) == .done)
    var number = 0
    while case .part(let part) = old.store.part(number, for: GroupID(1), by: ShardTests.two.version) {
      #expect(new.run(.install(part)) == .done)
      number += 1
    }
    #expect(number > 1 && new.store.keyCount > 20 && old.store.keyCount + new.store.keyCount == 120)
    for number in 0..<40 {
      for (key, question, answer) in [
        ("l\(number)", ["LRANGE", "l\(number)", "0", "-1"], ["[3]", "a", "b", "\(number)"]),
        ("z\(number)", ["ZRANGE", "z\(number)", "0", "-1"], ["[2]", "a", "b"]),
        ("z\(number)", ["TTL", "z\(number)"], ["50"]), ("t\(number)", ["TTL", "t\(number)"], ["50"]),
      ] {
        let isMoved = ShardTests.two.group(of: Key(key)) == GroupID(1)
        #expect((isMoved ? new : old).look(question) == answer)
      }
    }
    var restorer = SnapshotRestorer(in: kind.source)
    for chunk in old.store.snapshot(chunkBytes: 99) { try restorer.consume(chunk) }
    #expect(try restorer.finish().digest == old.store.digest)
  }

}

extension TestStore {
  /// Executes a command as a log entry, at the given time or that of the previous entry.
  @discardableResult
  mutating func ask(_ words: String..., at time: Int64 = 0) -> [String] { ask(words, at: time) }

  mutating func ask(_ words: [String], at time: Int64 = 0) -> [String] {
    var transaction = TestStore.transaction(words, seed: index)
    transaction.time = time
    guard case .reply(let reply) = apply(0, 0, .transaction(transaction)).result else { return ["no reply"] }
    return TransactionTests.words(reply)
  }

  /// The reply to a query, including one that depends on the time.
  func look(_ words: [String]) -> [String] {
    var copy = self
    return copy.ask(words)
  }

  mutating func pass(to time: Int64) { apply(0, 0, .transaction(.passing(to: time))) }

  private static func transaction(_ words: [String], seed: UInt64) -> Transaction {
    let name = words[0].lowercased()
    let command = DataCommand.allCases.first { $0.specification.name.description == name }!
    return Transaction(Transaction.Call(command, words.dropFirst().map(bytes)), seed: seed)
  }
}

extension RandomSource {
  /// A random command with plausible arguments that match its arity.
  mutating func call() -> Transaction.Call {
    let words = [
      "k0", "k1", "k2", "k3", "a", "b", "c", "", "0", "1", "-1", "2", "3.5", "(1", "[a", "(b", "-", "+", "inf", "EX",
      "PX",
      "NX", "XX", "GT", "LT", "CH", "INCR", "GET", "KEEPTTL", "WITHSCORES", "WITHVALUES", "LIMIT", "BYSCORE", "BYLEX",
      "REV", "COUNT", "RANK", "MATCH", "*", "[a-b]*", "LEFT", "RIGHT", "BEFORE", "AFTER", "REPLACE",
      "9223372036854775807",
    ]
    let command = DataCommand.allCases[Int(next(below: UInt64(DataCommand.allCases.count)))]
    let arity = command.specification.arity
    let count = arity >= 0 ? arity - 1 : -arity - 1 + Int(next(below: 5))
    let arguments = (0..<count).map { place in
      Array(words[Int(next(below: place == 0 ? 4 : nextBool(probability: 0.6) ? 13 : UInt64(words.count)))].utf8)
    }
    // Frequent flushes would leave no keys for other commands to hit.
    return [.flushall, .flushdb].contains(command) && nextBool(probability: 0.9)
      ? Transaction.Call(.lpush, [Array("k1".utf8), Array("a".utf8)]) : Transaction.Call(command, arguments)
  }

  mutating func transaction() -> Transaction {
    let calls = (0...next(below: 4)).map { _ in call() }
    return Transaction(calls, isQueued: calls.count > 1 || nextBool(probability: 0.5), seed: next())
  }
}
