import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

/// What can occur in a run of a spec. Each property errs towards true, so that a warning based on its absence is never false.
struct RunFeatures {
  private let spec: ExperimentSpec

  init(_ spec: ExperimentSpec) { self.spec = spec }

  // MARK: The policy

  /// Whether the observations go to a user's code or to a file, so that every value in them counts.
  var exposesObservations: Bool {
    switch spec.policy.choice {
    case .none: false
    case .external, .registered: true
    case .shipped: spec.policy.isRecorded == true
    }
  }

  /// Whether the policy may buy from any pool, as opposed to replacing what the spec lists.
  var policyChoosesPools: Bool {
    switch spec.policy.choice {
    case .none, .shipped(.followLoad): false
    // The pool of such a member may have no spot offer, and its successor then goes to the cheapest one.
    case .shipped(.fixed): addsSpotMember
    default: true
    }
  }

  /// Whether the policy may depend on offers, limits or boot times.
  var policyPlans: Bool { policyChoosesPools || exposesObservations }

  /// Whether the policy may depend on the spot offers of all pools.
  private var policyConsidersSpot: Bool {
    guard policyPlans else { return false }
    let startsOnSpot = spec.group.usesSpot || !spec.fleet.isEmpty && spec.fleet.purchase == .spot
    if exposesObservations || startsOnSpot || addsSpotMember || spec.policy.voters == .spot { return true }
    // Before it has a node, a policy estimates capacity from the NIC of the cheapest offer in either market.
    let comparesNICs = Set(spec.pools.map { spec.machine(of: $0.id.type).egress }).count > 1
    switch spec.policy.choice {
    case .shipped(.multiRaft): return false
    case .shipped(.tunable(.onDemand, _)): return comparesNICs
    default:
      return comparesNICs || !policyFollowsMarket
        || (spec.system.hasFleet ? spec.fleet.purchase : spec.policy.learners) == .spot
    }
  }

  /// Whether the policy buys in the market that the spec names.
  var policyFollowsMarket: Bool {
    switch spec.policy.choice {
    case .shipped(.reactive), .shipped(.budget), .shipped(.peek), .shipped(.predictive): true
    default: false
    }
  }

  var policyReadsNotice: Bool {
    if case .shipped(.tunable(.riskAware, _)) = spec.policy.choice { true } else { exposesObservations }
  }

  /// Whether the policy may request an instance.
  var policyLaunches: Bool {
    guard case .shipped(.fixed) = spec.policy.choice else { return policyChoosesPools }
    return !spec.fleet.isEmpty || losesInstances || changesMembers
  }

  // MARK: Nodes

  var hasSecretaries: Bool { hasFleetNodes(spec.fleet.secretaries) }
  var hasObservers: Bool { hasFleetNodes(spec.fleet.observers) }
  var hasFleetNodes: Bool { hasSecretaries || hasObservers }

  /// Whether an instance is requested other than those of the initial members.
  var launchesInstances: Bool { hasFleetNodes || waitsForInstances }

  /// Whether an instance launches and boots during the run.
  var waitsForInstances: Bool {
    spec.start == .cold && hasFleetNodes || policyLaunches
      || spec.faults.contains { $0.fault.addedMember != nil || $0.fault.launchesSuccessors }
  }

  /// Whether nodes and clients may be at more than one site.
  var spansSites: Bool {
    guard !policyChoosesPools else { return spec.sites.count > 1 }
    let counts = spec.group.votingMembers + spec.group.learners + spec.fleet.secretaries + spec.fleet.observers
    let nodes = counts.filter { $0.count > 0 }.map(\.site) + spec.faults.compactMap { spec.addedSite($0.fault) }
    return Set(nodes + spec.workload.flatMap(\.sites)).count > 1
  }

  var replicates: Bool { spec.nodes.count > 1 || launchesInstances }
  var promotesLearners: Bool { changesMembers || policyLaunches }

  private var changesMembers: Bool { spec.faults.contains { $0.fault.kind.changesMembers } }

  private func hasFleetNodes(_ initial: [SiteCount]) -> Bool {
    spec.system.hasFleet && (policyChoosesPools || initial.contains { $0.count > 0 })
  }

  // MARK: Markets

  /// The pools whose spot instances may be bought, or considered by a policy.
  var spotPools: [PoolPlan] {
    if policyConsidersSpot { return spec.pools }
    let fleet = spec.initialFleet.map(\.placement).filter { $0.market == .spot }
    let members = spec.group.usesSpot || addsSpotMember ? Set(spec.nodes.map(\.site)) : []
    return spec.pools.filter { pool in
      spec.memberTypes(at: pool.site).contains(pool.id.type) && members.contains(pool.id.site)
        || fleet.contains { $0.site == pool.id.site && $0.instance == pool.id.type }
    }
  }

  var usesSpot: Bool { !spotPools.isEmpty }

  var marketsRevoke: Bool { spotPools.contains { $0.revocation != RevocationPlan() } }

  /// Whether a node's zone or market can make a difference.
  var distinguishesPools: Bool {
    usesPrices || policyLaunches || usesSpot && (spec.spot.capacity != nil || !spec.spot.pools.isEmpty)
  }

  /// Whether zones decide where replicas are, or which nodes a fault hits.
  var dependsOnZones: Bool {
    spec.group.machines != nil
      || spec.faults.flatMap(\.fault.places).contains { !spec.sites.contains($0) }
      || spec.faults.contains { $0.fault.kind == .remove }
  }

  /// Whether a market, a fault or a real provider may terminate an instance.
  var losesInstances: Bool {
    marketsRevoke || spec.world == .remote || spec.faults.contains { $0.fault.kind == .revoke }
  }

  /// Whether a price reaches the bill, the budget, a policy or `revocations.csv`.
  var usesPrices: Bool { spec.costs != nil || !spec.budget.isUnlimited || policyPlans || losesInstances }

  /// Whether the spec asks for members on spot instances.
  var buysSpotMembers: Bool {
    spec.group.usesSpot || addsSpotMember
      || spec.policy.choice != .none && (spec.policy.voters == .spot || spec.policy.learners == .spot)
  }

  private var addsSpotMember: Bool { spec.faults.contains { $0.fault.addedMember?.market == .spot } }

  // MARK: Load

  func hasOperations(where matches: (OperationKind) -> Bool) -> Bool {
    spec.workload.contains { $0.load.mix.weights.contains { matches($0.kind) } }
  }

  func sendsReads(_ consistencies: ReadConsistency...) -> Bool {
    // Keys that move between groups are read, too.
    spec.system == .multiRaft && policyChoosesPools && consistencies.contains(.linearizable)
      || spec.workload.contains { $0.load.mix.sendsReads && consistencies.contains($0.load.consistency) }
  }
}

extension Fault {
  /// The sites and zones that it names.
  fileprivate var places: [String] {
    switch arguments.values[kind.name] {
    case let target as Target: target.items.compactMap(\.site)
    case let partition as PartitionPlan: partition.parts.joined().compactMap(\.site)
    case let patch as LinkPatch: patch.from + patch.to
    case let name as String: [name]
    default: []
    }
  }
}
