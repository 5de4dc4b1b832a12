import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftSimulation

/// Keys that exist when a simulation begins: every replica has them, however it was created.
@Suite struct PreparedKeysTests {
  static let keys = PreparedKeys([.init(prefix: "user", numbers: 0..<500, content: .text(100...200))])

  /// Whether a replica has every initial key.
  static func holdsAll(_ store: Store) -> Bool {
    (0..<keys.count).allSatisfy { store.read(keys.entry(at: $0).key) != nil }
  }

  @Test(
    "A crashed member, a new one and a new observer have the keys, whether the log was compacted or not",
    arguments: [0, 50])
  func everybodyHasThem(snapshotEvery: Int) throws {
    var server = ServerSettings()
    (server.snapshotEvery, server.keepEntries) = (snapshotEvery, 10)
    var simulation = try makeGroup(server: server, prepared: Self.keys)
    let elected = simulation.electLeader()
    let leader = try #require(elected)
    try simulation.addClients(
      makeClients(
        at: 0, servers: [leader] + (0..<3).map { NodeID($0) }.filter { $0 != leader }, arrival: .poisson(rate: 300),
        mix: [(.update, 1), (.read, 1)], keys: 500,
        stop: .seconds(3)))
    let follower = (0..<3).map { NodeID($0) }.first { $0 != leader }!
    simulation.crash(follower)
    simulation.run(until: simulation.now + .seconds(1))
    simulation.restart(follower)
    let added = try simulation.addMachine(.init(site: SiteID(1), machine: .ideal))
    _ = try simulation.propose(ConfigurationChange([.addLearner(added)]), to: leader)
    let hired = try simulation.hire(.observer(ObserverSettings()), at: SiteID(2), machine: .ideal)
    let observer = try #require(hired)
    simulation.run(until: simulation.now + .seconds(1))
    simulation.crash(leader)
    simulation.run(until: simulation.now + .seconds(3))
    simulation.restart(leader)
    simulation.drain()
    let agree = simulation.replicasAgree()
    #expect(agree)
    for node in [leader, follower, added] {
      let holds = Self.holdsAll(simulation.store(node))
      #expect(holds, "\(node)")
    }
    let (digest, state) = (simulation.digest(leader), simulation.observerState(observer))
    #expect(state?.digest == digest)
    let misses = simulation.observations.commands.count { $0.outcome == .ok(.value(nil)) }
    let reads = simulation.observations.commands.count { $0.operation.isRead }
    #expect(misses == 0 && reads > 100)
  }
}
