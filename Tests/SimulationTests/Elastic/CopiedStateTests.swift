import Raft
import RaftEmulation
import RaftServer
import RaftWorkload
import Testing

@testable import RaftSimulation

/// Observers that begin with a copy of a member's state spare the simulation work, and change nothing that can be seen.
@Suite struct CopiedStateTests {
  private struct Seen {
    var fingerprint: UInt64
    var commands: ContiguousArray<CommandRecord>
    var digests: [UInt64?]
    /// Whether each observer had more than it was fed when it began.
    var wereAhead: [Bool]
  }

  private func run(copying: Bool, snapshotEvery: Int) throws -> Seen {
    var server = ServerSettings()
    (server.snapshotEvery, server.keepEntries) = (snapshotEvery, 10)
    var simulation = try makeGroup(machine: FaultTests.machine, server: server) { setup in
      (setup.checksEveryStep, setup.observersCopyState) = (false, copying)
    }
    let elected = simulation.electLeader()
    let leader = try #require(elected)
    try simulation.addClients(
      makeClients(servers: [leader], arrival: .poisson(rate: 400), mix: [(.update, 1), (.read, 1)], stop: .seconds(4)))
    var wereAhead: [Bool] = []
    for site in [1, 0, 0, 2] {
      simulation.run(until: simulation.now + .milliseconds(700))
      let observer = try simulation.hire(1, .observer(ObserverSettings()), at: site, machine: FaultTests.machine)[0]
      wereAhead.append(simulation.observerState(observer) == nil)
    }
    simulation.drain()
    #expect(simulation.violation == nil)
    var digests: [UInt64?] = [simulation.digest(leader)]
    for observer in simulation.fleet { digests.append(simulation.observerState(observer)?.digest) }
    return Seen(
      fingerprint: simulation.fingerprint, commands: simulation.observations.commands, digests: digests,
      wereAhead: wereAhead)
  }

  #if Mutants
    @Test("A read that is answered too early is found, though the copy makes its answer right")
    func earlyRead() throws {
      var simulation = try makeGroup(machine: FaultTests.machine) { setup in
        (setup.checksEveryStep, setup.observersCopyState, setup.mutant) = (false, true, .observerReadsEarly)
      }
      let elected = simulation.electLeader()
      let leader = try #require(elected)
      // The first of each hundred has no copy.
      _ = try simulation.hire(1, .observer(ObserverSettings()), at: 1, machine: FaultTests.machine)[0]
      // Large values, whose feed takes long enough for reads to come meanwhile.
      try simulation.addClients(
        makeClients(
          servers: [leader], arrival: .poisson(rate: 400), mix: [(.update, 1), (.read, 1)], value: 64 << 10,
          stop: .seconds(4)))
      simulation.run(until: simulation.now + .seconds(2))
      try #require(simulation.violation == nil)
      let copied = try simulation.hire(1, .observer(ObserverSettings()), at: 0, machine: FaultTests.machine)[0]
      simulation.run(until: simulation.now + .seconds(2))
      #expect(simulation.violation?.text.hasPrefix("\(copied) answered a read before") == true)
    }
  #endif

  @Test(
    "Events, answers and states are the same, whether observers are fed from the log or a snapshot", arguments: [0, 90])
  func same(snapshotEvery: Int) throws {
    let plain = try run(copying: false, snapshotEvery: snapshotEvery)
    let copied = try run(copying: true, snapshotEvery: snapshotEvery)
    #expect(plain.wereAhead == [false, false, false, false] && copied.wereAhead == [false, true, true, true])
    #expect(copied.fingerprint == plain.fingerprint)
    #expect(copied.commands == plain.commands)
    #expect(copied.commands.count { $0.role == .observer } > 100)
    #expect(copied.digests == plain.digests && Set(copied.digests).count == 1)
  }
}
