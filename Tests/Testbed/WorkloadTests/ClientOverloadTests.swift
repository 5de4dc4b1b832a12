import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite("Clients: overload") struct ClientOverloadTests {
  /// Runs an open loop of 400/s for 8 s, then 50/s, against one server that completes 100 requests/s in order.
  private func overload(_ change: (inout ClientSettings) -> Void = { _ in }) throws -> World {
    let phases = [
      phase(.writeOnly, .constant(rate: 400)), phase(start: .seconds(8), .writeOnly, .constant(rate: 50)),
    ]
    var world = World(try clients(phases, servers: [0], stop: .seconds(12), change))
    var free = Instant.zero
    world.run(until: .distantFuture) { _, now in
      free = max(free, now) + .milliseconds(10)
      return .answer(.done(.stored), after: free - now)
    }
    return world
  }

  @Test(arguments: [8, 1_024])
  func theExcessIsShedAndRecordedAsFailed(sessions: Int) throws {
    let world = try overload { $0.openLoopSessions = sessions }
    #expect(abs(world.records.count - (8 * 400 + 4 * 50)) <= 2)
    #expect(world.records.allSatisfy { $0.isOK ? $0.attempts == 1 : $0.outcome == .failed && $0.attempts == 0 })
    let steady = world.records.filter { $0.isOK && (milliseconds(4_000)..<milliseconds(8_000)).contains($0.intended) }
    #expect(steady.count >= 390)
    #expect(steady.allSatisfy { $0.latency < .milliseconds(250) })
    #expect(world.records.allSatisfy { $0.intended < milliseconds(9_000) || $0.latency == .milliseconds(10) })
  }

  @Test func arrivalsDuringAnOutageKeepTheirDeadline() throws {
    var world = World(
      try clients([phase(.writeOnly, .constant(rate: 100))], servers: [0], stop: .seconds(8)) {
        $0.openLoopSessions = 4
      })
    world.run(until: .distantFuture) { send, now in
      (milliseconds(1_000)..<milliseconds(4_000)).contains(now) ? .silence : prompt(send, now)
    }
    #expect(world.records.count >= 799 && world.records.allSatisfy { $0.isOK })
  }

  @Test func aRetryWaitsForTheHint() throws {
    var world = World(try clients([phase(.writeOnly)], stop: .milliseconds(1)))
    world.run(until: .distantFuture) { send, now in
      now == .zero ? .answer(.overloaded(retryAfter: .milliseconds(200)), after: .zero) : prompt(send, now)
    }
    #expect(world.records.map(\.attempts) == [2] && world.records[0].isOK)
    #expect((milliseconds(200)...milliseconds(400)).contains(world.sent[1].at))
  }

  @Test func beyondTheBudgetRetriesWaitForTheLongestBackoff() throws {
    var world = World(try clients([phase(.writeOnly, .closed(clients: 300, think: .zero))], stop: .milliseconds(1)))
    world.run(until: .distantFuture) { _, _ in .answer(.overloaded(retryAfter: .milliseconds(1)), after: .zero) }
    #expect(world.sent.count { $0.at < milliseconds(500) } == 300 + RetryBudget.burst)
    #expect(world.records.count == 300 && world.records.allSatisfy { $0.outcome == .failed })
  }

  @Test func aRequestThatALaterOneOvertookIsRetriedOnTime() throws {
    var world = World(try clients([phase(.writeOnly, .constant(rate: 100))], servers: [0], stop: .seconds(3)))
    var count = 0
    world.run(until: .distantFuture) { send, now in
      count += 1
      return count == 50 ? .silence : prompt(send, now)
    }
    #expect(world.records.filter { $0.attempts > 1 }.map(\.latency) == [.milliseconds(1_010)])
  }

  @Test func leaderOnlyReadsBypassObservers() throws {
    for (routing, server) in [(ClientSettings.ReadRouting.leader, NodeID(9)), (.leaderOnly, NodeID(0))] {
      var world = World(try clients([phase(.readOnly)], stop: .milliseconds(100)) { $0.linearizableReads = routing })
      world.clients.setReaders([NodeID(9)])
      world.run(until: .distantFuture, prompt)
      #expect(Set(world.sent.map(\.send.to)) == [server])
    }
  }
}
