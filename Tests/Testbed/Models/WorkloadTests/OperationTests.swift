import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

/// Operations that take several commands: one record, from the intended start to the end of the last step.
@Suite("Clients: operations and their commands") struct OperationTests {
  static func world(
    _ kind: OperationKind, _ arrival: Arrival = .constant(rate: 10), stop: TimeSpan = .seconds(10),
    sessions: Int = 1_024,
    longestScan: Int = 10, deadline: TimeSpan = .seconds(10)
  ) throws -> World {
    World(
      try clients([phase(OperationMix(name: "one", weights: [(kind, 1)]), arrival)], stop: stop) {
        $0.openLoopSessions = sessions
        $0.longestScan = longestScan
        $0.operationDeadline = deadline
        // One test queues twice what its session can handle, which would otherwise be shed.
        $0.maximumQueueing = nil
      })
  }

  @Test("A scan is one request for consecutive keys, none of them twice", arguments: [10, 1_000])
  func scan(longest: Int) throws {
    var world = try Self.world(.scan, longestScan: longest)
    world.run(until: .distantFuture, prompt)
    #expect(world.records.count == 100 && world.sent.count == 100 && world.commands.count == 100)
    #expect(world.records.allSatisfy { $0.isOK && $0.kind == .scan && $0.latency == .milliseconds(10) })
    var lengths: Set<Int> = []
    for (record, command) in zip(world.records, world.commands) {
      let keys = try #require(command.operation.severalKeys)
      let first = try #require((0..<100).first { WorkloadKey.key($0) == record.key })
      #expect(keys == keys.indices.map { WorkloadKey.key((first + $0) % 100) })
      lengths.insert(keys.count)
    }
    // There are 100 keys.
    #expect(longest == 10 ? lengths == Set(1...10) : lengths.max() == 100)
  }

  @Test("A read-modify-write puts to the key it read, a swap expects what was found", arguments: [false, true])
  func changes(swaps: Bool) throws {
    var world = try Self.world(swaps ? .compareAndSwap : .readModifyWrite)
    world.run(until: .distantFuture, prompt)
    #expect(world.records.count == 100 && world.commands.count == 200)
    #expect(world.records.allSatisfy { $0.isOK && $0.latency == .milliseconds(20) && !$0.kind.isRead })
    for place in stride(from: 0, to: world.commands.count, by: 2) {
      let (read, write) = (world.commands[place], world.commands[place + 1])
      #expect(read.operation == .get(write.operation.key) && write.started == read.ended)
      if case .compareAndSwap(_, let expected, _) = write.operation { #expect(swaps && expected == [1]) }
    }
  }

  struct Ending: Sendable {
    var kind: OperationKind
    /// The outcome of the first step and of all later ones; nil means no reply.
    var first: ClientReply.Outcome?
    var second: ClientReply.Outcome?
    var outcome: OperationRecord.Outcome
    var commands: Int
  }

  static let endings: [Ending] = [
    Ending(kind: .readModifyWrite, first: .busy, second: nil, outcome: .failed, commands: 1),
    Ending(kind: .readModifyWrite, first: .done(.value([1])), second: .busy, outcome: .failed, commands: 2),
    Ending(kind: .readModifyWrite, first: .done(.value([1])), second: nil, outcome: .unknown, commands: 2),
    Ending(kind: .readModifyWrite, first: .done(.value([1])), second: .done(.stored), outcome: .ok, commands: 2),
    Ending(
      kind: .compareAndSwap, first: .done(.value([1])), second: .done(.swapped(false, found: nil)), outcome: .ok,
      commands: 2),
    Ending(kind: .scan, first: nil, second: nil, outcome: .failed, commands: 1),
  ]

  @Test(
    "The outcome is that of the last step, and the deadline counts from the intended start", arguments: endings.indices)
  func outcomes(_ number: Int) throws {
    let ending = Self.endings[number]
    var world = World(
      try clients([phase(OperationMix(name: "one", weights: [(ending.kind, 1)]))], stop: .milliseconds(1)) {
        $0.operationDeadline = .seconds(3)
      })
    var first: SequenceNumber?
    world.run(until: .distantFuture) { send, _ in
      first = first ?? send.request.sequence
      guard let outcome = send.request.sequence == first ? ending.first : ending.second else { return .silence }
      return .answer(outcome, after: .milliseconds(10))
    }
    #expect(world.records.map(\.outcome) == [ending.outcome])
    #expect(world.commands.count == ending.commands)
    #expect(world.records[0].intended == .zero && world.records[0].ended <= milliseconds(3_000))
  }

  @Test("An operation that runs out of time has failed, in its read or before its write", arguments: [(5, 1), (10, 1)])
  func outOfTime(deadline: Int64, commands: Int) throws {
    var world = try Self.world(
      .readModifyWrite, .closed(clients: 1, think: .zero), stop: .milliseconds(1),
      deadline: .milliseconds(deadline))
    world.run(until: .distantFuture, prompt)
    #expect(world.records.map(\.outcome) == [.failed])
    #expect(world.records[0].latency == .milliseconds(deadline) && world.commands.count == commands)
  }

  @Test("An operation queued for a session keeps one intended start for all its steps")
  func queued() throws {
    var world = try Self.world(.readModifyWrite, .constant(rate: 100), stop: .seconds(1), sessions: 1)
    world.run(until: .distantFuture, prompt)
    #expect(world.records.count == 100)
    for (number, record) in world.records.enumerated() {
      #expect(
        record.intended == milliseconds(Int64(number) * 10) && record.ended == milliseconds(Int64(number + 1) * 20))
    }
  }

  @Test("Attempts count the retries of all steps")
  func attempts() throws {
    var world = try Self.world(.readModifyWrite, stop: .milliseconds(1))
    var sent = 0
    world.run(until: .distantFuture) { send, now in
      sent += 1
      return sent % 2 == 1 ? .answer(.busy, after: .milliseconds(1)) : prompt(send, now)
    }
    #expect(sent == 4 && world.commands.map(\.attempts) == [2, 2])
    #expect(world.records.map(\.attempts) == [3])
  }

  @Test("An inserted key is chosen only after the insert completes")
  func inserts() throws {
    var world = World(
      try clients([phase(.ycsbD, .constant(rate: 1_000), keys: .latest(theta: 0.99))], stop: .seconds(10)))
    var there = Set((0..<100).map { WorkloadKey.key($0) })
    world.run(until: .distantFuture) { send, _ in
      if case .put(let key, _) = send.request.operation { there.insert(key) }
      #expect(there.contains(send.request.operation.key))
      // Reads overtake the inserts that they follow.
      return .answer(
        .done(plausible(send.request.operation)), after: .milliseconds(send.request.operation.isRead ? 1 : 50))
    }
    var acknowledged: [Key: Instant] = [:]
    for command in world.commands where !command.operation.isRead {
      acknowledged[command.operation.key] = command.ended
    }
    let reads = world.commands.filter { $0.operation.isRead }
    let ofInserted = reads.filter { acknowledged[$0.operation.key] != nil }
    #expect(ofInserted.count > 1_000)
    #expect(ofInserted.allSatisfy { acknowledged[$0.operation.key]! <= $0.started })
  }

  @Test("Sessions with a given list of operations send each once, in order, and finish")
  func given() throws {
    var sessions = try clients([phase(.ycsbA, .closed(clients: 2, think: .milliseconds(3)))])
    let operations = (0..<7).map { Operation.put(WorkloadKey.key($0), [UInt8($0)]) }
    sessions.ask(operations)
    var world = World(sessions)
    world.run(until: .distantFuture) { send, _ in
      .answer(.done(plausible(send.request.operation)), after: .milliseconds(1))
    }
    #expect(world.sent.map(\.send.request.operation) == operations)
    #expect(world.records.count == 7 && world.clients.isDrained)
  }
}
