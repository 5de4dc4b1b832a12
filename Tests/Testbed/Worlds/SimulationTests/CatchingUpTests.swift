import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftSimulation

/// A returning or new member catches up while clients keep writing, without affecting the others.
@Suite("Catching up") struct CatchingUpTests {
  /// The maximum lag, in entries, of a member that is 200 ms away and keeps up.
  static let usualLag = 200

  /// A group whose members are 200 ms apart and write 300 entries a second. Its state takes over 100 chunks, which
  /// would need 20 s without pipelining, and the log is compacted every second.
  func busyGroup(window: Int? = nil) throws -> Simulation {
    var server = ServerSettings()
    server.snapshotEvery = 300
    server.keepEntries = 150
    var raft = Settings()
    raft.snapshotChunkBytes = 1 << 10
    if let window { raft.maximumInflightMessages = window }
    var simulation = try makeGroup(
      roundTrip: .milliseconds(200), machine: FaultTests.machine, server: server, raft: raft)
    let elected = simulation.electLeader()
    let leader = try #require(elected)
    try simulation.addClients(
      makeClients(
        at: leader.slot, servers: [leader], arrival: .constant(rate: 300), keys: 600, value: 256,
        stop: .seconds(100)))
    simulation.run(until: simulation.now + .seconds(4))
    return simulation
  }

  /// A member's lag, in entries.
  func lag(of node: NodeID, behind leader: NodeID, in simulation: borrowing Simulation) -> Int {
    simulation.lastPosition(of: leader).index - simulation.appliedIndex(of: node)
  }

  /// Four seconds are enough: two for the snapshot, and two for the entries written meanwhile. A slow disk adds its
  /// write latency once for the snapshot, and once more for the rest.
  @Test("A distant member catches up under load", arguments: [(0, 4), (1_500, 12)] as [(Int64, Int64)])
  func memberFarAway(diskDelay: Int64, bound: Int64) throws {
    // Two slow writes take 900 messages. A smaller window would add a wait that has nothing to do with catching up.
    var simulation = try busyGroup(window: diskDelay > 0 ? 1_024 : nil)
    let found = simulation.leader
    let leader = try #require(found)
    let member = NodeID(leader.rawValue == 0 ? 1 : 0)
    simulation.crash(member)
    simulation.run(until: simulation.now + .seconds(5))
    simulation.slowDisk(member, by: .milliseconds(diskDelay))
    let restarted = simulation.restart(member)
    #expect(restarted)
    simulation.observations.removeAll()
    simulation.run(until: simulation.now + .seconds(bound))
    for _ in 0..<30 {
      simulation.run(until: simulation.now + .milliseconds(100))
      let lag = lag(of: member, behind: leader, in: simulation)
      // On a slow disk, a write waits for up to twice the disk's write latency.
      #expect(lag <= Self.usualLag + Int(2 * diskDelay * 300 / 1_000))
    }
    let snapshots = simulation.observations.events.filter {
      if case .snapshotInstalled = $0.event { $0.node == member } else { false }
    }
    #expect(snapshots.count == 1)
    simulation.slowDisk(member, by: .zero)
    simulation.drain()
    let (violation, agree) = (simulation.violation, simulation.replicasAgree())
    #expect(violation == nil && agree)
  }

  @Test("A distant learner and observer also catch up under load") func newcomers() throws {
    var simulation = try busyGroup()
    let found = simulation.leader
    let leader = try #require(found)
    let site = SiteID(UInt16(leader.rawValue == 0 ? 1 : 0))
    let learner = try simulation.addMachine(SimulationSetup.Node(site: site, machine: FaultTests.machine))
    _ = try simulation.propose(ConfigurationChange([.addLearner(learner)]), to: leader)
    var settings = ObserverSettings()
    settings.feed = .leader
    let observer = try simulation.hire(1, .observer(settings), at: site.slot, machine: FaultTests.machine)[0]
    simulation.run(until: simulation.now + .seconds(6))
    for _ in 0..<4 {
      simulation.run(until: simulation.now + .milliseconds(500))
      let end = simulation.lastPosition(of: leader).index
      let observed = simulation.observerState(observer)?.applied ?? .zero
      let lag = lag(of: learner, behind: leader, in: simulation)
      #expect(lag <= Self.usualLag && end - observed <= Self.usualLag)
    }
    let violation = simulation.violation
    #expect(violation == nil)
  }

  @Test("The log kept for a dead member is bounded by the size of the state") func goneMember() throws {
    var simulation = try busyGroup()
    let found = simulation.leader
    let leader = try #require(found)
    simulation.crash(NodeID(leader.rawValue == 0 ? 1 : 0))
    simulation.run(until: simulation.now + .seconds(10))
    let node = simulation.node(leader)
    // The state has 600 keys, and an entry carries one of them.
    #expect(node.lastPosition.index - node.firstIndex < 300 + 900)
  }

  @Test("Twelve observers that arrive at once are fed without holding up the leader's heartbeats") func manyObservers()
    throws
  {
    var server = ServerSettings()
    server.snapshotEvery = 0
    let machine = MachineModel(
      name: "narrow", cpuPerMessage: .microseconds(12), cpuPerKibibyte: .nanoseconds(1), cpuPerOperation: .zero,
      egress: Bandwidth(bitsPerSecond: 200_000_000), diskSync: .microseconds(100), diskThroughput: nil)
    let matrix = try LatencyMatrix(
      sites: ["s0", "s1", "s2"], roundTrip: .milliseconds(40), within: .milliseconds(1))
    // Not checked at every step: that would inspect all traffic.
    var simulation = try Simulation.make(
      SimulationSetup(
        links: LinkTable(matrix), nodes: (0..<3).map { .init(site: SiteID($0), machine: machine) },
        configuration: Configuration(voters: (0..<3).map { NodeID($0) }), raft: Settings(), server: server, seed: 1))
    let elected = simulation.electLeader()
    let leader = try #require(elected)
    try simulation.addClients(
      makeClients(
        at: leader.slot, servers: [leader], arrival: .constant(rate: 150), keys: 100, value: 32 << 10,
        stop: .seconds(5)))
    simulation.run(until: simulation.now + .seconds(6))
    let log = simulation.logBytes(of: leader, after: .zero)
    #expect(log > 20_000_000)
    simulation.observations.removeAll()
    var settings = ObserverSettings()
    settings.feed = .leader
    let observers = try simulation.hire(12, .observer(settings), at: leader.slot, machine: machine)
    // Sending to all of them takes the leader's NIC about ten seconds.
    simulation.run(until: simulation.now + .seconds(20))
    let (sawElection, end) = (simulation.sawElection, simulation.commitIndex(of: leader))
    #expect(!sawElection)
    for observer in observers {
      let applied = simulation.observerState(observer)?.applied
      #expect(applied == end)
    }
  }
}
