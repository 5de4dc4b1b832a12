import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite("Clients: overload") struct ClientOverloadTests {
  /// A server that completes requests in order.
  private struct Server {
    var service: TimeSpan
    var free = Instant.zero

    mutating func serve(_ send: ClientSend, at now: Instant, as role: Role = .leader) -> Reaction {
      free = max(free, now) + service
      return .answer(.done(plausible(send.request.operation)), role, after: free - now, queueing: free - now - service)
    }
  }

  @Test(arguments: [8, SiteClients.maximumSessions])
  func theExcessIsShedAtItsDeadlineAndTheRestIsFast(sessions: Int) throws {
    let phases = [
      phase(.writeOnly, .constant(rate: 400)), phase(start: .seconds(8), .writeOnly, .constant(rate: 50)),
    ]
    var world = World(
      try clients(phases, servers: [0], stop: .seconds(14)) {
        $0.openLoopSessions = sessions
        $0.operationDeadline = .seconds(3)
      })
    var server = Server(service: .milliseconds(10))
    world.run(until: .distantFuture) { server.serve($0, at: $1) }
    #expect(abs(world.records.count - (8 * 400 + 6 * 50)) <= 2)
    #expect(world.records.allSatisfy { $0.attempts == 1 || $0.outcome == .failed && $0.latency == .seconds(3) })
    let steady = world.records.filter { $0.isOK && (milliseconds(4_000)..<milliseconds(8_000)).contains($0.ended) }
    #expect(steady.count >= 390)
    #expect(steady.allSatisfy { $0.latency < .milliseconds(250) })
    let later = world.records.filter { $0.intended >= milliseconds(8_000) }
    #expect(later.allSatisfy { $0.isOK && $0.latency < .milliseconds(250) })
    #expect(later.allSatisfy { $0.intended < milliseconds(12_000) || $0.latency == .milliseconds(10) })
  }

  @Test func aBacklogIsNotServedAfterTheEnd() throws {
    var world = World(try clients([phase(.writeOnly, .constant(rate: 400))], servers: [0], stop: .seconds(5)))
    var server = Server(service: .milliseconds(10))
    world.run(until: .distantFuture) { server.serve($0, at: $1) }
    // The last arrival may wait for 100 ms, and then queues for the set point of 200 ms. The backlog is 15 s of work.
    #expect(world.records.count == 2_000 && world.clients.isDrained && world.now < milliseconds(5_350))
  }

  @Test func aSlowLeaderDoesNotDelayReadsAtAnObserver() throws {
    var world = World(try clients([phase(.ycsbA, .constant(rate: 600))], servers: [0], stop: .seconds(5)))
    world.clients.setReaders([NodeID(9)])
    var leader = Server(service: .milliseconds(10))
    world.run(until: .distantFuture) { send, now in
      send.to == NodeID(9)
        ? .answer(.done(.value([1])), .follower, after: .milliseconds(10)) : leader.serve(send, at: now)
    }
    #expect(world.records.contains { $0.attempts == 0 })
    #expect(world.records.allSatisfy { !$0.kind.isRead || $0.isOK && $0.latency == .milliseconds(10) })
  }

  @Test func aNewReplicaDoesNotGetTheBacklogInOneBurst() throws {
    var world = World(try clients([phase(.readOnly, .constant(rate: 400))], stop: .seconds(8)))
    var servers = [Server](repeating: Server(service: .milliseconds(10)), count: 2)
    for (end, readers) in [(milliseconds(5_000), [8]), (.distantFuture, [8, 9])] as [(Instant, [UInt32])] {
      world.clients.setReaders(readers.map { NodeID($0) })
      world.run(until: end) { servers[Int($0.to.rawValue) - 8].serve($0, at: $1, as: .follower) }
    }
    let served = world.records.filter { $0.server == NodeID(9) }
    // Slow start can overshoot a replica's queue of 200 ms twofold; the backlog is 15 s of work.
    #expect(served.count > 280 && served.allSatisfy { $0.ended - $0.started < .milliseconds(400) })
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
