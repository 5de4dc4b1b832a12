import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces

/// The beat of markets and policies: when epochs end, what was seen in them, and who decides.
package struct EpochLoop {
  /// How long an epoch is.
  package let length: TimeSpan
  package var policy: (any MembershipPolicy)?
  package let name: String
  package var number = 0
  /// When the epoch began.
  package var start = Instant.zero
  /// What machines had done when it began, by number.
  package var counters: [NodeID: MachineCounters] = [:]
  /// The epochs that are over, without what they cost and what came of actions.
  package var rows: [EpochRow] = []
  let wakeUps: Set<PolicyEvent.Kind>
  /// Whether observations and replies are written to the run directory.
  let isRecorded: Bool
  /// Whether leaders are probed for the health of their members, which costs real nodes a little.
  let watchesHealth: Bool
  let monitor = HealthMonitor()
  var inbox = PolicyInbox()
  /// Nil before the first decision.
  var files: PolicyFiles?
  /// What was measured in the last complete epoch.
  var measured = EpochMeasurements()

  /// The loop of a run; nil when there is nothing to do at the end of epochs.
  ///
  /// Throws when the registry has no policy of the spec's name.
  package init?(_ spec: ExperimentSpec, _ policies: PolicyRegistry) throws {
    guard spec.hasEpochs else { return nil }
    length = spec.epochLength
    name = spec.policy.choice.name
    let policy = try EpochLoop.policy(spec, policies)
    self.policy = policy
    wakeUps = policy?.wakeUps ?? []
    isRecorded = spec.policy.isRecorded ?? (policy is ExternalPolicy)
    watchesHealth = isRecorded || policy is ExternalPolicy || wakeUps.contains(.voterUnhealthy)
    if wakeUps.contains(.start) { inbox.wakeUp = (.start, .zero) }
  }

  /// When the epoch ends.
  package var end: Instant { start + length }

  private static func policy(
    _ spec: ExperimentSpec, _ policies: PolicyRegistry
  ) throws -> (any MembershipPolicy)? {
    let market = spec.system.hasFleet ? spec.fleet.purchase : spec.group.market
    func adapted(_ policy: any MembershipPolicy) -> any MembershipPolicy {
      spec.system.hasFleet ? policy : LearnerAdapter(policy)
    }
    func sizing(_ shipped: ShippedPolicy) -> any MembershipPolicy {
      var policy = shipped.makePolicy()
      if spec.policy.fallsBack ?? true { policy = OnDemandFallback(policy) }
      if let voters = spec.policy.voters { policy = ManagedVoters(policy, keeper: VoterKeeper(market: voters)) }
      return adapted(policy)
    }
    switch spec.policy.choice {
    case .none: return nil
    case .registered(let name): return try policies.makePolicy(named: name)
    case .external(let command, let timeout, let lookahead):
      var settings = ExternalPolicy.Settings(command: command, timeout: timeout, lookahead: lookahead)
      settings.wakeUps = spec.policy.wakeUps
      return ExternalPolicy(settings)
    case .shipped(.fixed(var settings)):
      settings.fleet = fleetInstances(spec, market)
      settings.learners = spec.nodes.filter { $0.origin == .learner }.map {
        Placement(site: $0.site, instance: InstanceTypeName(spec.resources.name), market: spec.group.market)
      }
      let policy = StaticPolicy(settings)
      return spec.policy.fallsBack == true ? OnDemandFallback(policy) : policy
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

  /// The fleet of the spec, for the policy that keeps it up.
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

extension ExperimentSpec {
  /// Whether anything happens at the end of an epoch.
  var hasEpochs: Bool { policy.choice != .none || sampling != nil || system.hasFleet || !budget.isUnlimited }
}
