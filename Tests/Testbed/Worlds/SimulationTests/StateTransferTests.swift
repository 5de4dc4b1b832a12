import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftSimulation

/// A node that is missing initial keys or skipped writes pays their real transfer cost.
@Suite struct StateTransferTests {
  /// 20,000 keys of 1,000 bytes, each with a name of about 9 bytes and 5 of framing.
  private static let stateBytes = 20_000 * 1_014.0
  /// An entry: a value, a key, the session and ``Entry/overhead``.
  private static let entryBytes = 1_032.0

  /// Three voters, and at site 0 clients that write 50 times a second.
  private func group(_ kind: OperationKind = .update, keys: Int = 20_000) throws -> Simulation {
    let prepared = PreparedKeys([PreparedKeys.Run(prefix: "user", numbers: 0..<keys, content: .text(1_000...1_000))])
    var simulation = try makeGroup(prepared: prepared) { $0.modelsSnapshots = true }
    simulation.run(until: simulation.now + .seconds(4))
    let leader = try Self.leader(of: simulation)
    try simulation.addClients(
      makeClients(
        servers: [leader], arrival: .constant(rate: 50), mix: [(kind, 1)], keys: keys, value: 1_000,
        stop: .seconds(1_000_000)))
    simulation.run(until: simulation.now + .seconds(1))
    return simulation
  }

  private static func leader(of simulation: borrowing Simulation) throws -> NodeID {
    let leader = simulation.leader
    return try #require(leader)
  }

  private func skip(_ span: TimeSpan, in simulation: inout Simulation) {
    simulation.markWindowStart()
    simulation.run(until: simulation.now + .seconds(2))
    simulation.skip(span, like: .seconds(2)) { _ in 50 * span.seconds }
  }

  /// Runs until a node has caught up, checks that it holds the leader's state, and returns the bytes that this took.
  private func catchUp(_ node: NodeID, in simulation: inout Simulation) throws -> Double {
    let (before, limit) = (simulation.counters(node).bytesIn, simulation.now + .seconds(120))
    let wasBehind = simulation.isCatchingUp
    #expect(wasBehind)
    while simulation.isCatchingUp, simulation.now < limit { simulation.run(until: simulation.now + .milliseconds(50)) }
    let bytes = simulation.counters(node).bytesIn - before
    simulation.drain()
    let leader = try Self.leader(of: simulation)
    let digest = simulation.isFleet(node) ? simulation.observerState(node)?.digest : simulation.digest(node)
    let (expected, violation, isBehind) = (simulation.digest(leader), simulation.violation, simulation.isCatchingUp)
    #expect(digest == expected && violation == nil && !isBehind)
    return Double(bytes)
  }

  /// The margin is for what clients write meanwhile.
  private func expect(_ bytes: Double, about expected: Double, sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(bytes > expected * 0.98 && bytes < expected * 1.02 + 400_000, sourceLocation: sourceLocation)
  }

  private func observer(in simulation: inout Simulation) throws -> NodeID {
    try simulation.hire(1, .observer(ObserverSettings()), at: 1)[0]
  }

  @Test("A new observer or learner fetches the initial keys, though the log is short", arguments: [false, true])
  func newNode(isObserver: Bool) throws {
    var simulation = try group()
    let leader = try Self.leader(of: simulation)
    let node: NodeID
    if isObserver {
      node = try observer(in: &simulation)
    } else {
      node = try simulation.addMachine(SimulationSetup.Node(site: SiteID(1), machine: .ideal))
      _ = try simulation.propose(ConfigurationChange([.addLearner(node)]), to: leader)
      simulation.run(until: simulation.now + .milliseconds(60))
    }
    expect(try catchUp(node, in: &simulation), about: Self.stateBytes)
  }

  @Test("A state of 10 GB is transferred without being in memory")
  func large() throws {
    var simulation = try group(.read, keys: 10_000_000)
    let node = try observer(in: &simulation)
    expect(try catchUp(node, in: &simulation), about: 10_000_000 * 1_016)
  }

  @Test("Skipped inserts grow the state, and a new node also fetches the log since the last snapshot")
  func growth() throws {
    var simulation = try group(.insert)
    // 55,000 entries, so that about 5,000 follow the last snapshot.
    skip(.seconds(1_100), in: &simulation)
    let isBehind = simulation.isCatchingUp
    #expect(!isBehind)
    let node = try observer(in: &simulation)
    expect(try catchUp(node, in: &simulation), about: 70_000 * 1_014 + 5_150 * Self.entryBytes)
  }

  /// A leader keeps the log for a member while that is smaller than a snapshot.
  @Test(
    "A returning member fetches the skipped entries, or a snapshot if that is smaller",
    arguments: [100, 1_050] as [Int64], [false, true])
  func away(seconds: Int64, isPaused: Bool) throws {
    var simulation = try group()
    let leader = try Self.leader(of: simulation)
    let node = NodeID((leader.rawValue + 1) % 3)
    let expected = seconds == 100 ? 10_000 * Self.entryBytes : Self.stateBytes + 5_250 * Self.entryBytes
    if isPaused { simulation.pause(node) } else { simulation.crash(node) }
    for _ in 0..<2 { skip(.seconds(seconds), in: &simulation) }
    let isBehind = simulation.isCatchingUp
    #expect(!isBehind, "a node that is away is not catching up")
    if isPaused { simulation.resume(node) } else { simulation.restart(node) }
    expect(try catchUp(node, in: &simulation), about: expected)
  }

  @Test("An observer that was away cannot get past a skip with the entries that a secretary holds")
  func observerAway() throws {
    var simulation = try group()
    let leader = try Self.leader(of: simulation)
    try simulation.hire(1, .secretary(capacity: 4), at: (leader.slot + 1) % 3)
    let node = try simulation.hire(1, .observer(ObserverSettings()), at: (leader.slot + 1) % 3)[0]
    simulation.run(until: simulation.now + .seconds(10))
    simulation.pause(node)
    skip(.seconds(80), in: &simulation)
    simulation.resume(node)
    expect(try catchUp(node, in: &simulation), about: 4_000 * Self.entryBytes)
  }

  @Test("Nodes that keep up fetch nothing after a skip, and restart from its snapshot")
  func keepingUp() throws {
    var simulation = try group()
    let leader = try Self.leader(of: simulation)
    let node = NodeID((leader.rawValue + 1) % 3)
    let before = simulation.counters(node).bytesIn
    for _ in 0..<3 { skip(.seconds(3_600), in: &simulation) }
    simulation.run(until: simulation.now + .seconds(1))
    simulation.crash(node)
    simulation.restart(node)
    simulation.drain()
    let (bytes, agree, violation) = (
      simulation.counters(node).bytesIn - before, simulation.replicasAgree(), simulation.violation
    )
    #expect(bytes < 500_000 && agree && violation == nil)
  }
}

extension Simulation {
  fileprivate var isCatchingUp: Bool { settledTransfers?.isEmpty != true }
}
