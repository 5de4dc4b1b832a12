import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftSimulation

/// How measured paths are used, in simulated networks.
@Suite("Paths of secretaries") struct PathTests {
  @Test("Followers are served by the secretary with the shortest path, whichever was hired first")
  func nearestRelay() throws {
    for order in [[2, 3], [3, 2]] {
      var raft = Settings()
      raft.relayReach = .group
      var simulation = try makeWANGroup(
        ["us-east-1", "eu-central-1", "eu-west-1", "ap-northeast-1"], voters: [1, 4, 0, 0], raft: raft)
      var hired: [Int: NodeID] = [:]
      for site in order { hired[site] = try simulation.hire(1, .secretary(capacity: 64), at: site)[0] }
      let leader = try simulation.begin(at: 0)
      let fleet = simulation.node(leader).fleetAtWork
      #expect(fleet.first { $0.node == hired[2] }?.targets == 4)
      #expect(fleet.first { $0.node == hired[3] }?.targets == 0)
    }
  }

  @Test("Writes resume before the relay timeout when a secretary loses its path to followers")
  func lostPath() throws {
    var raft = Settings()
    raft.relayReach = .group
    // The followers that make a majority are all behind the secretary at the third site.
    let matrix = try LatencyMatrix(sites: ["s0", "s1", "s2"], roundTrip: .milliseconds(20), within: .milliseconds(1))
    var simulation = try Simulation.make(
      SimulationSetup(
        links: LinkTable(matrix), nodes: [0, 1, 1].map { .init(site: SiteID($0), machine: .ideal) },
        configuration: Configuration(voters: (0..<3).map { NodeID($0) }), raft: raft,
        server: ServerSettings(), seed: 1, checksEveryStep: true))
    let secretary = try simulation.hire(1, .secretary(capacity: 64), at: 2)[0]
    let leader = try simulation.begin(at: 0)
    #expect(simulation.node(leader).fleetAtWork.first { $0.node == secretary }?.targets == 2)
    try simulation.addClients(
      makeClients(servers: [leader], arrival: .constant(rate: 100), stop: .seconds(60)))
    simulation.run(until: simulation.now + .seconds(1))
    simulation.observations.removeAll()
    for (from, to) in [(SiteID(1), SiteID(2)), (SiteID(2), SiteID(1))] {
      _ = try simulation.apply(LinkChange(.from([from], to: [to]), .setLoss(1)))
    }
    simulation.run(until: simulation.now + .seconds(3))
    simulation.drain()
    let longest = simulation.observations.records.map { $0.ended - $0.intended }.max() ?? .zero
    let (outcomes, takenOver) = (simulation.outcomes(), simulation.nodeCounters.relaysTakenOver)
    #expect(outcomes.ok > 250 && outcomes.failed + outcomes.unknown == 0)
    #expect(takenOver > 0)
    #expect(longest > .milliseconds(40) && longest < raft.relayTimeout, "\(longest)")
    let sawElection = simulation.sawElection
    #expect(!sawElection)
    simulation.expectSound()
  }
}
