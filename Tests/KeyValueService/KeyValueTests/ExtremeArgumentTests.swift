import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

/// An argument that crashes one replica is in the log, so it crashes all of them, and again on every restart.
@Suite("Extreme numeric arguments")
struct ExtremeArgumentTests {
  private static let lowest = "-9223372036854775808"
  private static let highest = "9223372036854775807"

  @Test("A key may expire at the largest representable time")
  func lastDeadline() {
    var test = TestStore()
    test.pass(to: 1_000)
    #expect(test.ask("SET", "a", "v") == ["OK"] && test.ask("PEXPIREAT", "a", Self.highest) == ["1"])
    for others in [false, true] {
      if others { _ = test.ask("SET", "b", "v", "EX", "9") }
      #expect(test.ask("PEXPIRETIME", "a") == [Self.highest])
      #expect(test.ask("EXPIRETIME", "a") == ["9223372036854776"])
      #expect(test.ask("PTTL", "a") == ["9223372036854774807"] && test.ask("TTL", "a") == ["9223372036854775"])
    }
    #expect(test.ask("DEL", "a") == ["1"] && test.ask("SET", "a", "v") == ["OK"] && test.ask("TTL", "a") == ["-1"])
    #expect(test.ask("DEL", "b") == ["1"] && test.store.nextExpiry == nil)
  }

  @Test(
    "Arguments beyond the limits are rejected",
    arguments: [
      "INCRBYFLOAT f 1e\(lowest)", "HINCRBYFLOAT h f 1e\(lowest)", "ZADD z 1e999 a", "ZADD z 1e-999 a", "ZADD z nan a",
      "SRANDMEMBER s \(lowest)", "SRANDMEMBER s -\(highest)", "HRANDFIELD h \(highest) WITHVALUES",
      "DECRBY n \(lowest)",
      "EXPIRE n \(highest)", "SETRANGE n \(highest) x", "GETEX n per\u{17F}ist",
    ])
  func refusals(command: String) {
    var test = TestStore()
    _ = (test.ask("SADD", "s", "a"), test.ask("HSET", "h", "g", "1"), test.ask("SET", "n", "1"))
    let digest = test.store.contentDigest
    #expect(test.ask(command.split(separator: " ").map(String.init)) == ["!ERR"])
    #expect(test.store.contentDigest == digest)
  }

  @Test("Random commands with arbitrary numbers are executed or rejected", arguments: TableKind.available)
  func anything(in kind: TableKind) {
    let extremes = [
      Self.lowest, Self.highest, "-" + Self.highest, "1e" + Self.lowest, "1e308", "-0", "18446744073709551615",
    ]
    var random = RandomSource(seed: 3)
    var test = TestStore(in: kind)
    test.pass(to: 1_000_000)
    for _ in 0..<4_000 {
      var call = random.call()
      for place in call.arguments.indices.dropFirst() where random.nextBool(probability: 0.4) {
        call.arguments[place] = bytes(extremes[Int(random.next(below: UInt64(extremes.count)))])
      }
      guard case .reply(let reply) = test.run(.transaction(Transaction(call, seed: random.next()))) else {
        return #expect(Bool(false), "\(call)")
      }
      #expect(!reply.bytes.isEmpty)
    }
  }
}
