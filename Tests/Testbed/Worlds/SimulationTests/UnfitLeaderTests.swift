import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftSimulation

/// A group whose leader's disk is nearly full or stalled, under load and with every step checked.
@Suite("Leaders whose disks accept no writes") struct UnfitLeaderTests {
  enum PlannedFault: CaseIterable { case full, stalled }

  @Test("Leadership moves, writes continue, and no acknowledged write is lost", arguments: PlannedFault.allCases)
  func handsOver(trouble: PlannedFault) throws {
    var simulation = try makeBusyGroup(stop: .seconds(60))
    let elected = simulation.leader
    let leader = try #require(elected)
    simulation.observations.removeAll()
    switch trouble {
    case .full: simulation.fillDisk(leader, true)
    case .stalled: simulation.stallDisk(leader, true)
    }
    // A full disk is detected immediately, a stalled one a second after the shortest election timeout.
    let timeout = trouble == .full ? TimeSpan.milliseconds(500) : Settings().electionTimeout.lowerBound + .seconds(2)
    simulation.run(until: simulation.now + timeout)
    let (successor, handovers) = (simulation.leader, simulation.nodeCounters.storageHandovers)
    #expect(successor != nil && successor != leader && handovers == 1)
    let first = simulation.observations.leadership.first
    guard case .lost(leader, cause: .transfer, at: _)? = first else {
      Issue.record("the lead was not handed over: \(String(describing: first))")
      return
    }
    simulation.observations.removeAll()
    simulation.run(until: simulation.now + .seconds(5))
    let (during, stayed) = (simulation.outcomes().ok, simulation.leader)
    #expect(during > 20)
    #expect(stayed == successor, "a member with such a disk disturbs nobody")
    simulation.repairDisk(leader)
    simulation.drain()
    let (violation, agree) = (simulation.violation, simulation.replicasAgree())
    #expect(violation == nil)
    #expect(agree)
  }

  @Test("If all disks are full the leader serves reads, and accepts writes again once space is freed")
  func allAreFull() throws {
    var simulation = try makeGroup()
    for node in 0..<3 as Range<UInt32> { simulation.fillDisk(NodeID(node), true) }
    let elected = simulation.electLeader()
    let leader = try #require(elected)
    let servers = (0..<3).map { NodeID($0) }
    for (site, kind) in [OperationKind.read, .update].enumerated() {
      try simulation.addClients(
        makeClients(
          at: site, servers: servers, arrival: .closed(clients: 1, think: .milliseconds(10)), mix: [(kind, 1)],
          stop: .seconds(60)))
    }
    simulation.run(until: simulation.now + .seconds(2))
    let (reads, writes, stayed) = (
      simulation.answered(reads: true), simulation.answered(reads: false), simulation.leader
    )
    #expect(reads > 10 && writes == 0 && stayed == leader)
    for server in servers { simulation.fillDisk(server, false) }
    simulation.run(until: simulation.now + .seconds(5))
    let after = simulation.answered(reads: false)
    #expect(after > 10)
    simulation.drain()
    let violation = simulation.violation
    #expect(violation == nil)
  }
}

extension Simulation {
  /// The number of successful reads, or writes.
  fileprivate func answered(reads: Bool) -> Int {
    observations.commands.count { command in
      if case .ok = command.outcome { command.operation.isRead == reads } else { false }
    }
  }
}
