import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies

/// Makes the policy that a spec names.
enum PolicyFactory {
  static func policy(_ spec: ExperimentSpec, _ policies: PolicyRegistry) throws -> (any MembershipPolicy)? {
    guard var policy = try configured(spec, policies) else { return nil }
    if case .shipped = spec.policy.choice {
      policy = FailedZoneAvoidance(policy)
      policy = ReservedPools(policy, pools: spec.reservedPools.map { Placement($0.id, .onDemand) })
    }
    if let wait = spec.waitForStopped { policy = StoppedMembers(policy, wait: wait) }
    return policy
  }

  private static func configured(_ spec: ExperimentSpec, _ policies: PolicyRegistry) throws -> (any MembershipPolicy)? {
    let market = spec.system.hasFleet ? spec.fleet.purchase : spec.policy.learners ?? spec.group.market
    func adapted(_ policy: any MembershipPolicy) -> any MembershipPolicy {
      spec.system.hasFleet ? policy : LearnerAdapter(policy, followersRelay: spec.group.relay.followers)
    }
    func managed(_ inner: any MembershipPolicy, fallsBackByDefault: Bool) -> any MembershipPolicy {
      var policy = inner
      if spec.policy.fallsBack ?? fallsBackByDefault { policy = OnDemandFallback(policy) }
      if let voters = spec.policy.voters { policy = ManagedVoters(policy, keeper: VoterKeeper(market: voters)) }
      return policy
    }
    func sizing(_ shipped: ShippedPolicy) -> any MembershipPolicy {
      adapted(managed(shipped.makePolicy(), fallsBackByDefault: true))
    }
    switch spec.policy.choice {
    case .none: return nil
    case .registered(let name): return try policies.makePolicy(named: name)
    case .external(let command, let timeout, let lookahead):
      var settings = ExternalPolicy.Settings(
        command: PythonInterpreter.substitute(in: command), timeout: timeout, lookahead: lookahead)
      (settings.wakeUps, settings.startsLate) = (spec.policy.wakeUps, spec.policy.from != nil)
      return managed(ExternalPolicy(settings), fallsBackByDefault: false)
    case .shipped(.fixed(var settings)):
      settings.fleet = fleetInstances(spec, market)
      settings.learners = spec.nodes.filter { $0.origin == .learner }.map(\.placement)
      return managed(StaticPolicy(settings), fallsBackByDefault: false)
    case .shipped(.reactive(var settings)):
      settings.market = market
      return sizing(.reactive(settings))
    case .shipped(.budget(var settings)):
      settings.sizing.market = market
      return sizing(.budget(settings))
    case .shipped(.peek(var settings)):
      settings.sizing.market = market
      return sizing(.peek(settings))
    case .shipped(.predictive(var settings)):
      settings.sizing.market = market
      return sizing(.predictive(settings))
    case .shipped(.spotDiversified(let settings)): return sizing(.spotDiversified(settings))
    case .shipped(.tunable(let policy, let values)): return adapted(ShippedPolicy.tunable(policy, values).makePolicy())
    case .shipped(let policy): return policy.makePolicy()
    }
  }

  /// The spec's fleet, for the static policy to maintain.
  private static func fleetInstances(_ spec: ExperimentSpec, _ market: Purchase) -> [StaticPolicy.Post] {
    [(FleetRole.secretary, spec.fleet.secretaries), (.observer, spec.fleet.observers)].flatMap {
      role, counts in
      counts.compactMap { entry in
        spec.siteID(of: entry.site).map { site in
          StaticPolicy.Post(
            role: role,
            placement: Placement(
              site: site, instance: spec.fleet.instance, market: market),
            count: entry.count)
        }
      }
    }
  }
}
