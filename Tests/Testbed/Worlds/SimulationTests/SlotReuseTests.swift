import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload
import Testing

@testable import RaftSimulation

@Suite struct SlotReuseTests {
  private static let site = SiteID(0)

  /// Five voters at one site, with short logs unless `compacts` is false.
  private func group(compacts: Bool = true) throws -> Simulation {
    var server = ServerSettings()
    // An odd interval: a snapshot that always coincides with a new learner would always keep the log for it.
    (server.snapshotEvery, server.keepEntries, server.reportsApplied) = (compacts ? 7 : 0, 4, true)
    var simulation = try makeGroup(at: [0, 0, 0, 0, 0], server: server)
    _ = simulation.electLeader()
    return simulation
  }

  @Test(arguments: [false, true]) func slotsAndEndpointsStayBoundedUnderChurn(votes: Bool) throws {
    var simulation = try group()
    let servers = simulation.memberIDs
    try simulation.addClients(
      makeClients(servers: servers, arrival: .closed(clients: 1, think: .milliseconds(500)), stop: .seconds(1_000)))
    _ = try simulation.hire(.observer(ObserverSettings()), at: Self.site, machine: .ideal)
    _ = try simulation.hire(.secretary(capacity: 8), at: Self.site, machine: .ideal)
    let ids = try simulation.churn(200, votes: votes)
    simulation.drain()
    let (endpoints, held, findings) = (simulation.network.sites.count, simulation.memberIDs, simulation.findings())
    #expect(Set(ids).count < 25 && endpoints < 15 && held.count < 10)
    let (violation, agree) = (simulation.violation, simulation.replicasAgree())
    #expect(violation == nil && agree && findings.isEmpty)
  }

  @Test func anIDThatALogNamesIsNotReusedButItsEndpointIs() throws {
    var simulation = try group(compacts: false)
    let ids = try simulation.churn(40)
    let endpoints = simulation.network.sites.count
    #expect(Set(ids).count == 40 && endpoints < 10)
  }

  enum Absence: CaseIterable { case crash, pause, partition, stalledDisk }

  @Test(arguments: Absence.allCases) func aStaleMemberKeepsTheIDsThatItKnows(absence: Absence) throws {
    var simulation = try group()
    let known = try simulation.join(votes: true)
    let stale = NodeID(simulation.leader == NodeID(0) ? 1 : 0)
    switch absence {
    case .crash: simulation.crash(stale)
    case .pause: simulation.pause(stale)
    case .partition: _ = try simulation.begin(.isolated(simulation.endpoint(of: stale)))
    case .stalledDisk: simulation.stallDisk(stale, true)
    }
    try simulation.leave(known)
    let during = try simulation.churn(50)
    #expect(!during.contains(known))
    // The other two still receive the entries that name later members.
    if absence == .crash || absence == .partition { #expect(Set(during).count < 30) }
    simulation.restart(stale)
    simulation.resume(stale)
    simulation.healAll()
    simulation.stallDisk(stale, false)
    let after = try simulation.churn(50)
    let violation = simulation.violation
    #expect(after.contains(known) && violation == nil)
  }

  @Test func aMessageInFlightKeepsTheIDOfItsSender() throws {
    var simulation = try group()
    let sender = try simulation.join()
    let ack = AppendAccepted(term: Term(1), round: .zero, match: LogIndex(1))
    let envelope = Envelope(from: sender, to: NodeID(0), message: .appendAccepted(ack))
    let held = simulation.queue.hold(.deliver(envelope, bytes: 32, incarnation: 1))
    try simulation.leave(sender)
    let during = try simulation.churn(40)
    _ = simulation.queue.remove(held)
    let after = try simulation.churn(40)
    #expect(!during.contains(sender) && after.contains(sender))
  }

  @Test func aClientKeepsTheIDsOfItsServers() throws {
    var simulation = try group()
    let (voters, listed) = (simulation.memberIDs, try simulation.join())
    try simulation.addClients(
      makeClients(servers: voters + [listed], arrival: .closed(clients: 1, think: .seconds(1)), stop: .seconds(1)))
    try simulation.leave(listed)
    let during = try simulation.churn(40)
    simulation.setServers { _ in voters }
    let after = try simulation.churn(40)
    #expect(!during.contains(listed) && after.contains(listed))
  }

  @Test func noNewNodeInheritsAPartition() throws {
    var simulation = try group()
    _ = try simulation.churn(3)
    let member = try simulation.join()
    let hired = try simulation.hire(.secretary(capacity: 8), at: Self.site, machine: .ideal)
    let secretary = try #require(hired)
    for node in [member, secretary] { _ = try simulation.begin(.isolated(simulation.endpoint(of: node))) }
    try simulation.leave(member)
    simulation.terminate(secretary)
    let during = try simulation.churn(40)
    let pinned = simulation.departedFleetInUse
    simulation.healAll()
    let after = try simulation.churn(40)
    let stillPinned = simulation.departedFleetInUse
    #expect(!during.contains(member) && after.contains(member) && pinned == [secretary] && stillPinned.isEmpty)
  }

  @Test func addedAndRemovedGroupsShareSlots() throws {
    var simulation = try makeSharded(groups: 1, stop: .seconds(1_000), clients: 1)
    var commands: ContiguousArray<CommandRecord> = []
    for _ in 0..<15 {
      commands += exchange(&simulation.observations.commands, with: [])
      simulation.observations.records = []
      try simulation.reclaimSlots()
      let added = try simulation.scaleOut(simulation.threeVoters(), ledFrom: Self.site)
      simulation.run(until: simulation.now + .seconds(6))
      let hasBegun = try simulation.scaleIn(try #require(added), from: Self.site)
      try #require(hasBegun)
      simulation.run(until: simulation.now + .seconds(5))
    }
    simulation.drain()
    simulation.observations.commands.insert(contentsOf: commands, at: 0)
    let (slots, violation, findings) = (simulation.machineCount, simulation.violation, simulation.findings())
    #expect(slots <= 12 && violation == nil && findings.isEmpty)
  }
}

extension Simulation {
  /// Adds and removes members one at a time; returns their IDs.
  fileprivate mutating func churn(_ count: Int, votes: Bool = false) throws -> [NodeID] {
    try (0..<count).map { _ in
      let node = try join(votes: votes)
      try leave(node)
      return node
    }
  }

  fileprivate mutating func join(votes: Bool = false) throws -> NodeID {
    try reclaimSlots()
    let node = try addMachine(SimulationSetup.Node(site: SiteID(0), machine: .ideal))
    try commit(.addLearner(node))
    if votes { try commit(.addVoter(node)) }
    let hasJoined = configuration(of: node).members.contains(node)
    try #require(hasJoined)
    return node
  }

  fileprivate mutating func leave(_ node: NodeID) throws {
    try commit(.remove(node))
    terminate(node)
  }

  private mutating func commit(_ step: ConfigurationChange.Step) throws {
    let elected = leader
    _ = try propose(ConfigurationChange([step]), to: try #require(elected))
    run(until: now + .seconds(1))
  }
}
