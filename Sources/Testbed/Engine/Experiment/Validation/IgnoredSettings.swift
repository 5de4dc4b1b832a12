import Raft
import RaftBase
import RaftCloud
import RaftNodeConfig
import RaftPolicies
import RaftWorkload

/// The rules for keys that cannot affect a run. Each gives the reason, the condition under which the keys may matter, and the
/// keys. Keys that a model, policy or fault does not take are errors instead.
extension ExperimentSpec {
  /// A key occurs once for each rule about it, and is ignored if any of them says so.
  var settingUses: [SettingUse] {
    let run = RunFeatures(self)
    let rules =
      groupRules(run) + overrideRules(run) + fleetRules(run) + spotRules(run) + policyRules(run) + costRules(run)
      + clientRules(run)
    return Array((rules + phaseRules + hostRules).joined()) + LinkUsage(self).settingUses
  }

  private func overrideRules(_ run: RunFeatures) -> [[SettingUse]] {
    let priorities = Set(nodes.map(\.overrides.effectivePriority))
    return group.overrides.enumerated().flatMap { index, item in
      let selected = nodes.filter { item.nodes.contains($0.name) || item.nodes.contains(sites[$0.site.slot]) }
      let key = "group.overrides[\(index)]"
      let selectsMember = nodes.contains { item.concerns(sites[$0.site.slot]) }
      return [
        rule("at sites without members", unless: selectsMember || run.policyLaunches, key),
        rule(
          "without costs or revocations", unless: run.distinguishesPools || run.launchesInstances,
          item.values.market.map { _ in "\(key).market" }),
        rule(
          "for witnesses, which never keep leadership",
          unless: selected.isEmpty || !selected.allSatisfy(\.overrides.isWitness),
          item.values.priority.map { _ in "\(key).priority" }),
        rule(
          "because all members have the same priority",
          unless: priorities.count > 1 || run.launchesInstances || run.exposesObservations,
          item.values.priority.map { _ in "\(key).priority" }),
      ]
    }
  }

  private func groupRules(_ run: RunFeatures) -> [[SettingUse]] {
    // Validation demands a shorter relay timeout with short election timeouts.
    let needsRelayTimeout = system.hasFleet && RelayPlan().timeout * 2 >= group.raft.electionTimeout.lowerBound
    return [
      rule(
        "without witnesses", unless: nodes.contains(where: \.overrides.isWitness) || run.exposesObservations,
        key("group.witness_log", \.group.witnessLog),
        key("group.witness_overflow", \.group.raft.witnessOverflow)),
      rule(
        "without secretaries", unless: run.hasSecretaries,
        key("group.relay.reach", \.group.relay.reach),
        key("group.relay.acknowledgements", \.group.relay.acknowledgements)),
      rule(
        "without secretaries", unless: run.hasSecretaries || needsRelayTimeout || group.relay.followers,
        key("group.relay.timeout", \.group.relay.timeout)),
      rule(
        "without two members at one site", unless: run.launchesInstances || Set(nodes.map(\.site)).count < nodes.count,
        key("group.relay.followers", \.group.relay.followers)),
      rule(
        "without group.learners", unless: group.learners.contains { $0.count > 0 },
        key("group.learner_market", \.group.learnerMarket)),
      rule(
        "without observers or clients.read_from: nearest",
        unless: run.hasObservers || clients.linearizableReads.includesMembers,
        key("group.read_index_interval", \.group.readIndexInterval)),
      rule(
        "without linearizable or bounded reads", unless: run.sendsReads(.linearizable, .bounded),
        key("group.read_batch", \.group.raft.readBatchInterval), key("group.read_leases", \.group.raft.readLeases),
        key("group.read_index_interval", \.group.readIndexInterval)),
      rule("without bounded reads", unless: run.sendsReads(.bounded), key("group.bounded_age", \.group.boundedAge)),
      rule(
        "without system: multi-raft and several sites",
        unless: system == .multiRaft && (sites.count > 1 || group.machines != nil),
        key("group.leader_home_after", \.group.leaderHomeAfter)),
      rule(
        "with snapshot_every: never", unless: group.snapshotEvery != nil, key("group.keep_entries", \.group.keepEntries)
      ),
      rule(
        "with snapshot_every: never", unless: group.snapshotEvery != nil || run.hasObservers,
        key("group.max_retained", \.group.maximumRetainedBytes)),
      // Real nodes also log the members that lag by more.
      rule(
        "when no learner is promoted", unless: run.promotesLearners || world.isReal,
        key("group.promotion_lag", \.group.raft.promotionLag)),
      rule(
        "in a group of one node without write_batch", unless: run.replicates || group.raft.writeBatchInterval > .zero,
        key("group.max_batch", \.group.raft.maximumEntriesPerMessage),
        key("group.max_batch_bytes", \.group.raft.maximumBytesPerMessage)),
      rule(
        "in a group of one node", unless: run.replicates,
        key("group.max_inflight", \.group.raft.maximumInflightMessages),
        key("group.max_inflight_bytes", \.group.raft.maximumInflightBytes),
        key("group.snapshot_chunk", \.group.raft.snapshotChunkBytes),
        key("group.max_transfers", \.group.raft.maximumConcurrentTransfers)),
    ]
  }

  private func fleetRules(_ run: RunFeatures) -> [[SettingUse]] {
    [
      rule("without secretaries", unless: run.hasSecretaries, key("fleet.capacity", \.fleet.capacity)),
      rule("without observers", unless: run.hasObservers, key("fleet.feed", \.fleet.feed)),
      rule(
        "without observers that get linearizable or bounded reads",
        unless: run.hasObservers
          && (run.sendsReads(.bounded) || run.sendsReads(.linearizable) && clients.linearizableReads != .leaderOnly),
        key("fleet.read_index", \.fleet.readIndex)),
      rule(
        "without secretaries or observers", unless: run.hasFleetNodes || system.hasFleet && run.policyPlans,
        key("fleet.instance", \.fleet.instance)),
      rule(
        "without secretaries or observers", unless: run.hasFleetNodes, key("fleet.market", \.fleet.purchase),
        key("fleet.drain", \.fleet.drain)),
      rule(
        "without an initial fleet: this policy chooses the market itself",
        unless: !fleet.isEmpty || run.policyFollowsMarket, key("fleet.market", \.fleet.purchase)),
      rule("when no instance is revoked", unless: run.losesInstances, key("fleet.drain", \.fleet.drain)),
    ]
  }

  private func spotRules(_ run: RunFeatures) -> [[SettingUse]] {
    let (price, revocation) = (key("spot.price", \.spot.price), key("spot.revocation", \.spot.revocation.base))
    let (capacity, notice) = (key("spot.capacity", \.spot.capacity), key("spot.notice", \.overridesNotice))
    let (noticeLost, rebalance) = (key("spot.notice_lost", \.spot.noticeLost), key("spot.rebalance", \.spot.rebalance))
    let offersTypes = run.policyPlans && spot.pools.contains { $0.instance != nil }
    let overridden = "because spot.pools overrides it in every pool in use"
    func isInherited(_ value: (PoolOverride) -> (some Any)?) -> Bool {
      run.spotPools.contains { pool in !spot.pools.contains { $0.selects(pool) && value($0) != nil } }
    }
    return [
      rule(
        "without spot instances", unless: run.usesSpot,
        price, revocation, capacity, notice, noticeLost, rebalance, key("spot.shocks", \.spot.revocation.shocks)),
      rule("without spot instances", unless: run.usesSpot || offersTypes, key("spot.pools", \.spot.pools)),
      rule("without spot.revocation or spot.shocks", unless: run.marketsRevoke, noticeLost, rebalance),
      rule("without spot.revocation or spot.shocks", unless: run.marketsRevoke || run.policyReadsNotice, notice),
      rule(
        "without spot voters or learners that are revoked: other nodes have no disk to keep",
        unless: run.losesInstances && (run.buysSpotMembers || run.policyChoosesPools),
        key("spot.on_revocation", \.spot.onRevocation)),
      rule("with spot.notice: none", unless: spot.notice != nil, noticeLost),
      rule("with costs: none", unless: run.usesPrices, price),
      rule(overridden, unless: isInherited(\.price), price),
      rule(overridden, unless: isInherited(\.revocation), revocation),
      rule(overridden, unless: isInherited(\.capacity), capacity),
      rule(
        "when no node is added", unless: run.waitsForInstances || run.policyPlans || stopsInstances,
        key("spot.start_up", \.spot.startUp.pending), key("spot.boot", \.spot.startUp.boot)),
    ]
      + spot.pools.enumerated().map { index, item in
        rule(
          "because no spot instance comes from these pools",
          unless: run.spotPools.contains(where: item.selects) || run.policyPlans && item.instance != nil,
          "spot.pools[\(index)]")
      }
  }

  private func policyRules(_ run: RunFeatures) -> [[SettingUse]] {
    let hasPolicy = policy.choice != .none
    return [
      rule(
        "without a policy, a fleet, a budget or sampling",
        unless: hasPolicy || system.hasFleet || !budget.isUnlimited || sampling != nil,
        key("policy.epoch", \.policy.epoch)),
      rule("without sampling", unless: sampling != nil, key("max_simulated", \.maximumSimulated)),
      rule(
        "without a policy", unless: hasPolicy, key("policy.record", \.policy.isRecorded),
        key("policy.from", \.policy.from)),
      rule(
        "without a policy and instances that stop", unless: hasPolicy && stopsInstances,
        key("policy.wait_for_stopped", \.policy.waitForStopped)),
      rule(
        "without a policy that adds nodes", unless: run.policyLaunches || run.policyPlans,
        key("policy.instances") { $0.policy.instances ?? PolicyPlan.leastDefaults.total },
        key("policy.instances_per_site") { $0.policy.instancesPerSite ?? PolicyPlan.leastDefaults.perSite }),
      // Validation compares `group.count` with the limit.
      rule(
        "without a policy that adds groups",
        unless: system == .multiRaft && run.policyPlans || group.count > PolicyPlan().groups,
        key("policy.groups", \.policy.groups)),
      rule("without spot instances", unless: run.usesSpot, key("policy.fallback", \.policy.fallsBack)),
      rule(
        "without secretaries", unless: run.hasSecretaries,
        key("policy.followers_per_secretary", \.reactiveSettings.followersPerSecretary)),
      rule(
        "without a load trace", unless: workload.contains(where: \.followsTrace),
        key("sampling.load_change") { ($0.sampling ?? Sampling()).loadChange }),
    ]
  }

  private var reactiveSettings: ReactivePolicy.Settings {
    if case .shipped(.reactive(let settings)) = policy.choice { settings } else { ReactivePolicy.Settings() }
  }

  private func costRules(_ run: RunFeatures) -> [[SettingUse]] {
    [
      rule(
        "without spot instances or revocations", unless: run.usesSpot || run.losesInstances || providerAffectsOnDemand,
        key("costs.provider", \.costs?.provider)),
      rule(
        "without costs.transfer", unless: costs?.transfer == true,
        key("costs.transfer_prices") { $0.costs?.transferPrices ?? [] }),
      // Earlier releases demanded `false` for a site without prices.
      rule(
        "with one site and one zone",
        unless: sites.count > 1 || sites.contains { zones(at: $0).count > 1 || !hasTransferPrices(at: $0) },
        key("costs.transfer") { $0.costs?.transfer ?? true }),
      rule(
        "without costs, revocations or faults on them: zones add no latency",
        unless: run.distinguishesPools || run.dependsOnZones,
        key("zones", \.zones)),
      rule(
        "without costs or revocations", unless: run.distinguishesPools || run.launchesInstances,
        key("group.market", \.group.market), key("group.learner_market", \.group.learnerMarket)),
    ]
      + instanceTypes.enumerated().flatMap { index, type in
        func matches(_ pool: PoolPlan) -> Bool { baseType(of: pool.id.type) == type.name }
        let isUsed =
          sites.flatMap(memberTypes).map(baseType).contains(type.name)
          || run.hasFleetNodes && fleet.instance == type.name
        let spotKey = type.spot.map { _ in "instance_types[\(index)].spot" }
        return [
          rule(
            "because no node runs on this type", unless: isUsed || run.policyPlans && pools.contains(where: matches),
            "instance_types[\(index)]"),
          rule(
            "without spot instances that use this price",
            unless: run.usesPrices && run.spotPools.contains { matches($0) && $0.price.usesTypicalPrice }, spotKey),
        ]
      }
  }

  private func clientRules(_ run: RunFeatures) -> [[SettingUse]] {
    [
      rule(
        "without an open loop", unless: !workload.allSatisfy(\.isClosedLoop),
        key("clients.sessions", \.clients.openLoopSessions), key("clients.queue_limit", \.clients.queueLimit)),
      rule(
        "without scans", unless: run.hasOperations { $0 == .scan }, key("clients.longest_scan", \.clients.longestScan)),
      rule(
        "without reads", unless: run.sendsReads(.linearizable, .bounded, .local) || run.policyPlans,
        key("clients.read_from", \.clients.linearizableReads)),
      rule(
        "without reads", unless: run.hasOperations(where: \.isRead) || run.exposesObservations,
        key("slo.read", \.objectives.read)),
      rule(
        "without writes", unless: run.hasOperations { !$0.isRead } || run.exposesObservations,
        key("slo.write", \.objectives.write)),
    ]
  }

  private var phaseRules: [[SettingUse]] {
    [
      phaseRule("in an open loop", "think", \.think) { workload[$0].isClosedLoop },
      phaseRule("with clients or a trace", "arrival", \.arrival) {
        !workload[$0].isClosedLoop && !workload[$0].followsTrace
      },
      // The history labels writes with it, too.
      phaseRule("without reads", "read", \.consistency) { workload[$0].load.mix.sendsReads || record.history },
      phaseRule(
        "when all operations are inserts", "keys.distribution", { $0.keys.distribution == .uniform },
        mayMatter: { workload[$0].load.mix.share(of: [.insert]) < 1 }),
      phaseRule("in a phase that neither writes nor preloads values", "value", \.value) { index in
        let load = workload[index].load
        let isPreloaded = workload[..<index].contains { $0.load.mix.usesValues && $0.load.keyCount >= load.keyCount }
        return load.mix.share(of: [.update, .insert, .readModifyWrite, .compareAndSwap]) > 0
          || load.mix.usesValues && !isPreloaded
      },
    ]
  }

  private var hostRules: [[SettingUse]] {
    [
      rule("without world: remote", unless: world == .remote, key("hosts", \.hosts)),
      rule(
        "without cloud: azure", unless: hosts.interruption?.cloud == .azure,
        key("hosts.interruption.acknowledge") { $0.hosts.interruption?.acknowledges ?? false }),
    ]
  }

  // MARK: Notation

  private static let defaults = ExperimentSpec()

  /// The path, if the value differs from the default. Presence would not do, since a run's stored spec lists every key.
  private func key(_ path: String, _ value: (ExperimentSpec) -> some Equatable) -> String? {
    value(self) == value(Self.defaults) ? nil : path
  }

  private func rule(_ reason: String, unless mayMatter: @autoclosure () -> Bool, _ keys: String?...) -> [SettingUse] {
    keys.compactMap { $0 }.map { SettingUse($0, isIgnored: !mayMatter(), reason) }
  }

  /// A rule for a key of phases. It may matter in the phase that sets it, or in one that inherits it.
  private func phaseRule(
    _ reason: String, _ name: String, _ value: (PhaseDraft) -> some Equatable, mayMatter: (_ phase: Int) -> Bool
  ) -> [SettingUse] {
    let values = workload.map { value(PhaseDraft($0)) }
    return values.indices.compactMap { index in
      guard values[index] != value(PhaseDraft()), index == 0 || values[index] != values[index - 1] else { return nil }
      let phases = values.indices[index...].prefix { values[$0] == values[index] }
      return SettingUse("workload[\(index)].\(name)", isIgnored: !phases.contains(where: mayMatter), reason)
    }
  }
}
