import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftSimulation

@Suite("NICs, CPUs and disks are charged when they are busy") struct SimulatedNICTests {
  /// A machine that sends a megabyte in a second.
  static let slow = MachineModel(
    name: "slow", cpuPerTurn: .microseconds(20), cpuPerMessage: .microseconds(5), cpuPerKibibyte: .microseconds(1),
    cpuPerOperation: .microseconds(3), egress: Bandwidth(bitsPerSecond: 8_000_000), diskSync: .microseconds(400),
    diskThroughput: Bandwidth(bitsPerSecond: 80_000_000))
  private static let value = 32_768

  /// A group whose leader's NIC is overloaded: clients write 32 KiB values in a closed loop.
  private static func makeChokedGroup(clients: Int = 60) throws -> Simulation {
    var raft = Settings()
    raft.maximumBytesPerMessage = 65_536
    var simulation = try makeGroup(at: [0, 1, 1], machine: slow, raft: raft)
    let elected = simulation.electLeader()
    let leader = try #require(elected)
    try simulation.addClients(
      makeClients(
        at: 0, servers: [leader], arrival: .closed(clients: clients, think: .zero), value: value, stop: .seconds(60)
      ) {
        $0.attemptTimeout = .seconds(30)
        $0.operationDeadline = .seconds(30)
      })
    return simulation
  }

  @Test func heartbeatsDoNotWaitBehindEntries() throws {
    // 4 MB are queued at a NIC that sends 1 MB/s, and followers time out after at most 2 s.
    var simulation = try Self.makeChokedGroup()
    let leader = simulation.leader!
    let term = simulation.term(of: leader)
    simulation.run(until: simulation.now + .seconds(8))
    let (now, found, ok) = (simulation.leader, simulation.term(of: leader), simulation.outcomes().ok)
    #expect(now == leader && found == term, "the leader was replaced")
    #expect(ok > 80)
    let violation = simulation.violation
    #expect(violation == nil)
  }

  @Test func windowsStayWithinCapacityAndAddUp() throws {
    var simulation = try Self.makeChokedGroup()
    let leader = simulation.leader!
    let nodes = (0..<3).map { NodeID(UInt32($0)) }
    var before = nodes.map { simulation.counters($0) }
    let start = before
    var sum = Array(repeating: MachineCounters(), count: 3)
    let window = TimeSpan.milliseconds(137)
    for round in 0..<60 {
      // A paused or crashed node does no work.
      if round == 20 { simulation.pause(leader) }
      if round == 22 { simulation.resume(leader) }
      if round == 45 { simulation.crash(leader) }
      if round == 48 { simulation.restart(leader) }
      simulation.run(until: simulation.now + window)
      for (place, node) in nodes.enumerated() {
        let counters = simulation.counters(node)
        let change = counters - before[place]
        before[place] = counters
        sum[place] += change
        for busy in [change.cpuBusy, change.egressBusy, change.diskBusy] {
          #expect(busy >= .zero && busy <= window, "\(node) worked for \(busy) in round \(round)")
        }
        #expect(change.bytesOut >= 0 && change.messagesOut >= 0)
        // A message to each follower may have started transmission in the previous window.
        #expect(change.bytesOut <= 137_000 + 2 * 66_000)
        #expect(change.bytesOut == change.wanBytesOut + change.localBytesOut)
      }
    }
    for place in nodes.indices { #expect(sum[place] == before[place] - start[place]) }
    let busy = sum[leader.slot].egressBusy
    #expect(busy > window * 30, "the card was not saturated")
  }

  @Test func unsentBytesAreNeverCounted() throws {
    var simulation = try Self.makeChokedGroup()
    let leader = simulation.leader!
    simulation.run(until: simulation.now + .seconds(3))
    simulation.crash(leader)
    simulation.run(until: simulation.now + .milliseconds(2))
    let atCrash = simulation.counters(leader)
    simulation.run(until: simulation.now + .seconds(3))
    let later = simulation.counters(leader)
    #expect(later - atCrash == MachineCounters())
    // It ran for at most 4 s, at 1 MB/s.
    let life = later.until - Instant.zero
    #expect(later.bytesOut <= 5_000_000 && later.egressBusy <= life)
  }

  @Test func aPausedMachineDoesNoWorkAndFinishesItLater() throws {
    // Every operation takes 10 ms, so that a turn is always in progress.
    var machine = Self.slow
    machine.cpuPerOperation = .milliseconds(10)
    var simulation = try makeGroup(machine: machine)
    let elected = simulation.electLeader()
    let leader = try #require(elected)
    try simulation.addClients(
      makeClients(
        servers: [leader], arrival: .closed(clients: 20, think: .zero), mix: [(.read, 1)], stop: .seconds(30),
        consistency: .local))
    simulation.run(until: simulation.now + .milliseconds(503))
    simulation.pause(leader)
    let before = simulation.counters(leader).cpuBusy
    simulation.run(until: simulation.now + .milliseconds(400))
    let after = simulation.counters(leader).cpuBusy
    #expect(after == before)
    simulation.resume(leader)
    simulation.run(until: simulation.now + .milliseconds(100))
    let worked = simulation.counters(leader).cpuBusy - after
    #expect(worked > .milliseconds(95) && worked <= .milliseconds(100))
  }

  @Test func theBytesBetweenSitesAreThoseOfTheirMachinesAndClients() throws {
    var simulation = try Self.makeChokedGroup(clients: 3)
    simulation.run(until: simulation.now + .milliseconds(4_321))
    let nodes = (0..<3).map { NodeID(UInt32($0)) }
    for (from, to) in [(0, 1), (1, 0)] as [(UInt16, UInt16)] {
      let sent = nodes.filter { simulation.site(of: $0) == SiteID(from) }.map { simulation.counters($0) }
      let (across, within) = (
        simulation.bytesSent(from: SiteID(from), to: SiteID(to)),
        simulation.bytesSent(from: SiteID(from), to: SiteID(from))
      )
      let requests = nodes.filter { simulation.site(of: $0) == SiteID(to) }.map {
        simulation.counters($0).wanRequestBytes
      }
      #expect(across > 0 && across == sent.reduce(requests.reduce(0, +)) { $0 + $1.wanBytesOut })
      #expect(within == sent.reduce(0) { $0 + $1.localBytesOut + $1.localRequestBytes })
    }
  }
}
