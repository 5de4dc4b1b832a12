import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftKeyValue
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces
import RaftWorkload

/// A spec resolved to the IDs and numeric parameters that a world needs to start.
package struct RunPlan {
  package let spec: ExperimentSpec
  package let nodes: [NodePlan]
  package let links: LinkTable
  package let delays: LatencyMatrix
  /// The keys that exist when the run begins.
  package let keys: PreparedKeys
  /// How many operations each simulated one may stand for.
  package let weights: OperationWeights
  /// Nil unless replicas share machines.
  package let layout: MachineLayout?
  /// The memory of the smallest type on offer.
  let leastMemory: Int

  package init(_ spec: ExperimentSpec) throws {
    self.spec = spec
    nodes = spec.nodes
    layout = MachineLayout(spec)
    leastMemory = spec.pools.compactMap { spec.memoryBytes(of: $0.id.type) }.min() ?? .max
    links = try spec.laidLinks.table(sites: spec.sites)
    delays = try spec.rankingMatrix.delays(sites: spec.sites)
    keys = PreparedKeys(for: spec.workload.map(\.load))
    weights = WeightChoice(spec, links: links).weights
  }

  package var names: NameTable {
    var names = NameTable(sites: spec.sites, groups: (0..<spec.group.count).map { "g\($0)" })
    for node in nodes { names.add(node.id, name: node.name, site: node.site) }
    return names
  }

  /// The members of the group when the run begins.
  package var initialNodes: [NodePlan] {
    nodes.filter { if case .added = $0.origin { false } else { true } }
  }

  package var configuration: Configuration { spec.firstConfiguration }

  package var serverSettings: ServerSettings {
    var settings = ServerSettings()
    settings.snapshotEvery = spec.group.snapshotEvery ?? 0
    settings.keepEntries = spec.group.keepEntries
    settings.maximumRetainedBytes = spec.group.maximumRetainedBytes
    settings.servesFollowerReads = spec.clients.linearizableReads.includesMembers
    settings.reportsApplied = spec.record.checks != .none
    settings.boundedAge = spec.group.boundedAge
    settings.maximumQueueing = spec.group.maximumQueueing
    settings.readIndexInterval = spec.group.readIndexInterval
    return settings
  }

  /// The sites that request read leases at first; nil for all.
  package var leaseSites: Set<SiteID>? { spec.group.readLeaseSites.map { Set($0.compactMap(spec.siteID)) } }

  package var setup: SimulationSetup {
    var setup = SimulationSetup(
      links: links, nodes: groupNodes,
      configuration: configuration, raft: spec.group.settings.effective, server: serverSettings, seed: spec.seed,
      checksEveryStep: spec.record.checks == .everyStep)
    setup.raft.witnessLogBytes = spec.witnessLogBytes
    setup.modelsSnapshots = true
    setup.readLeaseSites = leaseSites
    setup.congestion = spec.links.congestion
    setup.prepare(keys, groups: spec.system == .multiRaft ? spec.group.count : 1)
    setup.weights = weights
    return setup
  }

  /// A simulation that is at the beginning of its lead-in.
  package func makeSimulation() throws -> Simulation {
    var setup = setup
    setup.leadIn = leadIn
    return try Simulation.make(setup)
  }

  /// How long before time zero the nodes start: enough for several elections, and then for a fleet to find its leader.
  package var leadIn: TimeSpan {
    spec.start == .ready ? spec.group.raft.electionTimeout.upperBound * 10 + longestDelay * 20 : .zero
  }

  /// The machines of the voters of one group, as the spec has them.
  package var groupNodes: [SimulationSetup.Node] {
    initialNodes.map { SimulationSetup.Node(site: $0.site, machine: machine(of: $0.placement.instance)) }
  }

  /// The machines of the voters of one group, on instances of a type.
  package func groupNodes(on type: InstanceTypeName) -> [SimulationSetup.Node] {
    initialNodes.map { SimulationSetup.Node(site: $0.site, machine: machine(of: type)) }
  }

  /// The voters of a group on shared machines.
  package func sharedNodes(ofGroup group: Int) -> [SimulationSetup.Node] {
    var nodes = groupNodes
    for index in nodes.indices {
      let id = NodeID(UInt32(group * nodes.count + index))
      if host(of: id) != id { nodes[index].host = host(of: id) }
    }
    return nodes
  }

  /// All nodes on a node's machine, itself included.
  package func nodes(onMachineOf node: NodeID) -> [NodeID] { layout?.machine(of: node).replicas ?? [node] }

  /// The first node on a node's machine, to which the instance belongs.
  package func host(of node: NodeID) -> NodeID { layout?.machine(of: node).replicas[0] ?? node }

  /// The home sites, which are assigned to groups round-robin.
  package var homes: [SiteID] {
    spec.group.voters.filter { $0.count > 0 && $0.site == spec.group.leader ?? $0.site }.compactMap {
      spec.siteID(of: $0.site)
    }
  }

  /// The voter that `group.leader` or the priorities make the first leader, unless all groups start with a leader at home.
  package var firstLeader: NodePlan? {
    guard spec.group.count == 1, layout == nil else { return nil }
    let voters = nodes.filter(\.isFullVoter)
    guard spec.group.leader != nil || Set(voters.map(\.overrides.effectivePriority)).count > 1 else { return nil }
    return voters.filter { spec.sites[$0.site.slot] == spec.group.leader ?? spec.sites[$0.site.slot] }
      .min { $0.overrides.effectivePriority > $1.overrides.effectivePriority }
  }

  /// The voter that wins the first election of a simulated run; nil if there are several groups, or none wins.
  package func simulatedFirstLeader() throws -> NodeID? {
    guard spec.system != .multiRaft, firstLeader == nil else { return firstLeader?.id }
    var simulation = try makeSimulation()
    simulation.run(until: simulation.now + spec.group.raft.electionTimeout.upperBound * 5)
    return simulation.leader(of: .first).flatMap { simulation.isWitness($0) ? nil : $0 }
  }

  /// The observers' feed settings.
  package var observerSettings: ObserverSettings {
    var settings = ObserverSettings()
    settings.feed = spec.fleet.feed
    settings.readIndex = spec.fleet.readIndex
    settings.requestInterval = spec.group.raft.heartbeatInterval
    settings.sourceTimeout = spec.group.raft.heartbeatInterval * 4
    return settings
  }

  /// The instance type of members, unless an override or a policy asks for another.
  package var memberType: InstanceTypeName { spec.memberType }

  /// The performance of an instance of a type.
  package func machine(of type: InstanceTypeName) -> MachineModel { spec.machine(of: type) }

  /// The servers in the order in which a site's clients try them: nearest first, then by node ID.
  package func servers(nearest site: SiteID, among nodes: [NodeID], at sites: (NodeID) -> SiteID) -> [NodeID] {
    nodes.sorted { left, right in
      let (first, second) = (delays.roundTrip(site, sites(left)), delays.roundTrip(site, sites(right)))
      return first != second ? first < second : left < right
    }
  }

  /// The clients of all sites that have any.
  package func clients() throws -> [SiteClients] {
    let busy = spec.busySites
    let isSharded = weights.isWeighted && spec.group.count > 1
    let shares = isSharded ? GroupShares.estimate(for: spec.workload.map(\.load), groups: spec.group.count) : []
    return try busy.enumerated().map { rank, site in
      let here = SiteID(UInt16(site))
      let phases = spec.workload.map { $0.load(at: spec.sites[site], outOf: busy.count) }
      return try SiteClients(
        site: here, place: SitePlace(index: rank, of: busy.count),
        servers: servers(
          nearest: here, among: initialNodes.filter { !$0.overrides.isWitness }.map(\.id), at: { nodes[$0.slot].site }),
        phases: phases,
        stop: spec.duration, settings: spec.clients, weights: weights, shares: shares,
        random: RandomSource(seed: spec.seed, stream: 0xC11E << 16 | UInt64(site)))
    }
  }

  package var recorderSettings: RecorderSettings {
    get throws {
      let ratio = spec.record.latencyRatio
      return try RecorderSettings(
        window: spec.record.windows, horizon: spec.clients.operationDeadline + spec.clients.attemptTimeout,
        warmup: spec.warmup,
        objective: LatencySLO(read: spec.objectives.read, write: spec.objectives.write),
        latencies: ratio >= 1 ? .all : ratio <= 0 ? .none : .share(Ratio(millionths: Int64(ratio * 1e6))),
        load: spec.duration)
    }
  }
}
