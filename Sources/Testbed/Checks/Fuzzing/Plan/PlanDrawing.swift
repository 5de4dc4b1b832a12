import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftWorkload

extension FuzzPlan {
  /// Draws the plan of a seed. The same seed and profile always mean the same plan.
  ///
  /// Throws only if a drawn value is out of range, which is a bug in this code.
  package static func draw(seed: UInt64, profile: FuzzProfile) throws -> FuzzPlan {
    var drawing = PlanDrawing(seed: seed, profile: profile.drawingFeatures(seed: seed))
    return try drawing.plan()
  }
}

/// Draws one plan.
struct PlanDrawing {
  let seed: UInt64
  let profile: FuzzProfile
  var random: RandomSource

  init(seed: UInt64, profile: FuzzProfile) {
    self.seed = seed
    self.profile = profile
    random = RandomSource(seed: seed, stream: 0xF0_22ED)
  }

  // MARK: Draws

  mutating func chance(_ probability: Double) -> Bool { random.nextBool(probability: probability) }

  mutating func pick<Element>(_ choices: [Element]) -> Element {
    choices[Int(random.next(below: UInt64(choices.count)))]
  }

  mutating func number(_ range: ClosedRange<Int>) -> Int {
    range.lowerBound + Int(random.next(below: UInt64(range.count)))
  }

  /// Draws an index with a probability proportional to its weight.
  mutating func index(of weights: [UInt64]) -> Int {
    var point = random.next(below: weights.reduce(0, +))
    for (index, weight) in weights.enumerated() {
      if point < weight { return index }
      point -= weight
    }
    return weights.count - 1
  }

  mutating func span(_ range: ClosedRange<TimeSpan>) -> TimeSpan { random.next(in: range) }

  // MARK: The plan

  private func has(_ feature: FuzzFeature) -> Bool { profile.features.contains(feature) }

  mutating func plan() throws -> FuzzPlan {
    let raft = raftSettings()
    let timeout = raft.electionTimeout
    let sites = number(2...3)
    let weights: [UInt64] = [4, 8, 34, 14, 22, 6, 7, 2, 3]
    let voters = profile.fewestVoters + index(of: Array(weights[(profile.fewestVoters - 1)..<profile.mostVoters]))
    let learners = chance(0.25) ? number(1...2) : 0
    let machine = machineModel(timeout)
    let links = try linkTable(sites: sites, timeout)
    var nodes: [SimulationSetup.Node] = []
    // Now and then all nodes are at one site, and clients at others.
    let nodeSites = number(1...sites)
    for _ in 0..<(voters + learners) { nodes.append(.init(site: site(of: nodeSites), machine: machine)) }
    var spares: [SimulationSetup.Node] = []
    for _ in 0..<number(0...2) { spares.append(.init(site: site(of: nodeSites), machine: machine)) }
    let ids = (0..<nodes.count).map { NodeID(UInt32($0)) }
    var setup = SimulationSetup(
      links: links, nodes: nodes,
      configuration: Configuration(voters: Array(ids[..<voters]), learners: Array(ids[voters...])), raft: raft,
      server: serverSettings(timeout), seed: seed, checksEveryStep: true)
    setup.expectedEvents = 256
    let calm = Instant.zero + timeout.upperBound * Int64(number(10...20))
    var plan = FuzzPlan(
      seed: seed, setup: setup, spares: spares, fleet: [], clients: clients(sites: sites, timeout, setup),
      faults: faults(timeout, until: calm), calm: calm, clockError: clockError(raft))
    if has(.fleet) || has(.followerRelays) { addRelaySettings(to: &plan.setup.raft) }
    if has(.fleet) { addFleet(to: &plan, sites: sites) }
    if has(.followerRelays) {
      plan.setup.raft.followersRelay = true
      // Two enlistments must fit into the relay timeout.
      plan.setup.raft.heartbeatInterval = min(raft.heartbeatInterval, plan.setup.raft.relayTimeout / 2)
    }
    if has(.files) { addFiles(to: &plan) }
    if has(.readLeases) { addReadLeases(to: &plan) }
    if chance(0.5) { plan.setup.prepare(PreparedKeys(for: plan.clients.map(\.phase)), groups: 1) }
    // Small groups then have trees too.
    if has(.followerRelays) { plan.setup.raft.relayFanOut = pick([1, 1, 2, 4]) }
    if has(.fleet), chance(0.25) { addFeedTree(to: &plan) }
    if has(.witnesses) || has(.commitQuorums) { addUnequalVoters(to: &plan) }
    return plan
  }

  private mutating func addUnequalVoters(to plan: inout FuzzPlan) {
    (plan.addsWitnesses, plan.changesCommitQuorum) = (has(.witnesses), has(.commitQuorums))
    let first = plan.setup.configuration
    let quorum = has(.commitQuorums) ? CommitQuorum(voters: pick([0, 2, 2, 2, 3, 4])) ?? .majority : .majority
    let most = has(.witnesses) ? quorum.size(.commit, of: first.voters.count) - 1 : 0
    let count = min(most, pick([1, 1, 1, 2]))
    plan.setup.configuration = Configuration(
      voters: first.voters, learners: first.learners, witnesses: first.voters.suffix(count), commitQuorum: quorum)
    if has(.witnesses) {
      if chance(0.7) {
        (plan.setup.server.snapshotEvery, plan.setup.server.keepEntries) = (number(2...8), number(0...2))
      }
      if chance(0.3) {
        plan.setup.raft.witnessLogBytes = number(100...1_000)
        plan.setup.raft.witnessOverflow = pick([.rejectWrites, .rejectWrites, .dropEntries])
      }
    }
    guard has(.commitQuorums), has(.fleet) else { return }
    // Quorum reads must meet every commit quorum, and only readers that do not wait for their own writes would notice.
    for place in plan.clients.indices {
      var settings = observer(plan.setup.raft)
      settings.readIndex = .quorum
      plan.fleet.append(FuzzPlan.FleetMachine(site: plan.clients[place].site, role: .observer(settings)))
      plan.clients[place].settings.linearizableReads = .nearest
      if place > 0 { plan.clients[place].phase.mix = .ycsbB }
    }
  }

  /// More observers at a site with clients than its members feed directly.
  private mutating func addFeedTree(to plan: inout FuzzPlan) {
    guard let site = plan.clients.first?.site else { return }
    for _ in 0..<number(3...6) {
      plan.fleet.append(FuzzPlan.FleetMachine(site: site, role: .observer(observer(plan.setup.raft))))
    }
  }

  private mutating func addReadLeases(to plan: inout FuzzPlan) {
    let duration = plan.setup.raft.electionTimeout.lowerBound * pick([10, 10, 10, 7, 5]) / 10
    plan.setup.raft.readLeases = ReadLeaseSettings(
      duration: duration, clockDriftPartsPerMillion: Int(plan.clockError) * 2)
    plan.setup.server.servesFollowerReads = true
    for place in plan.clients.indices {
      plan.clients[place].settings.linearizableReads = .nearest
      // Clients that also write would all be waiting whenever a lease matters.
      if place > 0, chance(0.6) { plan.clients[place].phase.mix = .ycsbB }
    }
  }

  // MARK: The fleet

  private mutating func addRelaySettings(to raft: inout Settings) {
    raft.relayTimeout = raft.electionTimeout.lowerBound * Int64(number(25...48)) / 100
    raft.relayReach = chance(0.7) ? .group : .locality
    raft.acknowledgements = chance(0.5) ? .carried : .direct
  }

  /// Drawn last, so that the rest of a plan does not depend on it.
  private mutating func addFleet(to plan: inout FuzzPlan, sites: Int) {
    let timeout = plan.setup.raft.electionTimeout
    plan.setup.raft.feedExpiry = timeout.upperBound * 2
    plan.setup.server.boundedAge = timeout.lowerBound * Int64(number(1...20)) / 10
    for place in plan.clients.indices where chance(0.3) { plan.clients[place].phase.consistency = .bounded }
    for _ in 0..<number(1...5) {
      let role =
        chance(0.6) ? FleetMachineRole.secretary(capacity: UInt16(number(1...8))) : .observer(observer(plan.setup.raft))
      plan.fleet.append(FuzzPlan.FleetMachine(site: site(of: sites), role: role))
    }
  }

  private mutating func observer(_ raft: Settings) -> ObserverSettings {
    var settings = ObserverSettings()
    settings.requestInterval = raft.heartbeatInterval
    settings.sourceTimeout = raft.heartbeatInterval * Int64(number(3...6))
    settings.sourceAvoidance = raft.electionTimeout.upperBound
    settings.window = chance(0.5) ? UInt32(number(1...20)) : 4_096
    settings.feed = chance(0.2) ? .leader : .nearest
    settings.readIndex = chance(0.3) ? .quorum : .leader
    return settings
  }

  private mutating func site(of sites: Int) -> SiteID { SiteID(UInt16(random.next(below: UInt64(sites)))) }

  private mutating func raftSettings() -> Settings {
    var settings = Settings()
    let lower = TimeSpan.milliseconds(pick([60, 100, 150, 300]))
    settings.electionTimeout = lower...(lower + lower * Int64(number(3...10)) / 10)
    settings.heartbeatInterval = lower / Int64(number(3...7))
    settings.usesPreVote = chance(0.7)
    settings.checksQuorum = chance(0.7)
    settings.maximumEntriesPerMessage = chance(0.6) ? number(1...6) : 1_024
    settings.maximumBytesPerMessage = chance(0.3) ? number(40...400) : 1 << 20
    settings.maximumInflightMessages = chance(0.6) ? number(1...4) : 256
    settings.maximumUncommittedBytes = chance(0.2) ? number(100...2_000) : 64 << 20
    settings.snapshotChunkBytes = chance(0.7) ? number(32...400) : 256 << 10
    settings.promotionLag = chance(0.5) ? number(0...8) : 1_024
    settings.readBatchInterval = chance(0.5) ? .zero : .milliseconds(Int64(number(1...5)))
    // Not drawn, so that the rest of a seed's plan stays what it is.
    if settings.readBatchInterval >= .milliseconds(4) { settings.writeBatchInterval = settings.readBatchInterval }
    // Long compared with the gaps between client operations; otherwise no node would ever be left out.
    if settings.readBatchInterval >= .milliseconds(3), settings.readBatchInterval != .milliseconds(5) {
      settings.thriftInterval = settings.heartbeatInterval
    }
    if chance(has(.readLeases) ? 1 : profile.leases) {
      settings.checksQuorum = true
      settings.readConfirmation = .lease(clockDriftPartsPerMillion: pick([1_000, 50_000, 200_000]))
    }
    // Long enough for several rounds of messages over slow links and disks, or no leader could stay.
    if chance(0.2) {
      settings.commitStallTimeout = lower * Int64(number(6...12))
      // A follower that catches up through a small window takes longer than that: no leader would ever commit.
      settings.maximumEntriesPerMessage = 1_024
      settings.maximumBytesPerMessage = 1 << 20
      settings.maximumInflightMessages = 256
    } else if settings.snapshotChunkBytes < 1_000 {
      // Not drawn, so that seeds keep their meaning.
      settings.maximumInflightBytes = 16 * settings.snapshotChunkBytes
    }
    return settings
  }

  private mutating func serverSettings(_ timeout: ClosedRange<TimeSpan>) -> ServerSettings {
    var settings = ServerSettings()
    settings.snapshotEvery = chance(0.7) ? number(3...40) : 0
    settings.keepEntries = chance(0.6) ? number(0...10) : 5_000
    settings.maximumPending = chance(0.1) ? number(1...4) : 65_536
    settings.maximumPendingReads = settings.maximumPending
    // Short enough for the machines' queues to reach it, so that histories contain rejections for overload.
    if settings.maximumPending < 65_536 { settings.maximumQueueing = timeout.lowerBound / 100 }
    settings.readTimeout = .milliseconds(max(1, timeout.upperBound.nanoseconds * 4 / 1_000_000))
    settings.servesFollowerReads = chance(0.5)
    settings.reportsApplied = true
    if chance(0.15) { settings.state.limits = StoreLimits(sessions: number(1...4)) }
    return settings
  }

  private mutating func machineModel(_ timeout: ClosedRange<TimeSpan>) -> MachineModel {
    var model = MachineModel.ideal
    model.name = "drawn"
    if chance(0.8) { model.diskSync = span(.microseconds(50)...(timeout.lowerBound / 8)) }
    if chance(0.4) {
      model.cpuPerMessage = span(.microseconds(1)...(.microseconds(200)))
      model.cpuPerOperation = span(.zero...(.microseconds(100)))
    }
    return model
  }

  /// The maximum drift of one clock. With leases it is half the allowed drift between two clocks, so that no pair
  /// exceeds that.
  private mutating func clockError(_ raft: Settings) -> Int64 {
    if case .lease(let drift) = raft.readConfirmation { return Int64(drift) / 2 }
    return 200_000
  }

  // MARK: Links

  private mutating func linkTable(sites: Int, _ timeout: ClosedRange<TimeSpan>) throws -> LinkTable {
    let names = (0..<sites).map { "s\($0)" }
    var delays: [TimeSpan] = []
    for from in 0..<sites {
      for to in 0..<sites {
        let longest = from == to ? TimeSpan.milliseconds(2) : timeout.lowerBound / 5
        // Delays may be asymmetric.
        let isMirrored = to < from && !chance(0.2)
        delays.append(isMirrored ? delays[to * sites + from] : span(.microseconds(50)...longest))
      }
    }
    var model = LinkModel(delay: .zero)
    if chance(0.5) { model.ordering = .unordered }
    if chance(profile.noise) {
      model.loss = pick([0, 0.005, 0.05, 0.2])
      model.duplication = model.ordering == .unordered ? pick([0, 0.01, 0.1]) : 0
      let scale = timeout.lowerBound / Int64(number(10...60))
      model.jitter = pick([.none, .normal(deviation: scale), .gamma(shape: 2, scale: scale)])
    }
    return LinkTable(try LatencyMatrix(sites: names, delays: delays), between: model, within: model)
  }

  // MARK: Clients

  private mutating func clients(
    sites: Int, _ timeout: ClosedRange<TimeSpan>, _ setup: SimulationSetup
  ) -> [FuzzPlan.SitePlan] {
    let mix = pick([
      OperationMix.everything, .everything, .everything, .increments, .appends, .swaps, .ycsbA, .ycsbF,
    ])
    let keys = number(1...6)
    // A duplicated request may take effect after one copy of it was rejected.
    let link = setup.links[SiteID(0), SiteID(0)]
    let mayRepeat = link.duplication > 0 || link.ordering == .unordered
    return (0..<(chance(0.8) ? sites : 1)).map { site in
      var settings = ClientSettings()
      settings.attemptTimeout = span(timeout.lowerBound...(timeout.upperBound * 2))
      settings.operationDeadline = timeout.upperBound * Int64(number(3...10))
      settings.firstBackoff = .milliseconds(2)
      settings.longestBackoff = .milliseconds(40)
      settings.linearizableReads = chance(0.5) ? .nearest : .leader
      settings.serverAvoidance = timeout.upperBound
      settings.trustsRefusals = !mayRepeat
      let phase = LoadPhase(
        start: .zero, mix: mix,
        arrival: .closed(clients: number(1...3), think: span(.milliseconds(5)...(timeout.upperBound / 3))),
        keys: .uniform, keyCount: keys, value: .uniform(16...40), consistency: .linearizable)
      return FuzzPlan.SitePlan(
        site: SiteID(UInt16(site)), nearest: number(0...8), phase: phase, settings: settings)
    }
  }

  // MARK: Faults

  private mutating func faults(_ timeout: ClosedRange<TimeSpan>, until calm: Instant) -> [PlannedFault] {
    var weights = profile.weights.filter { _ in chance(profile.presence) }
    if weights.isEmpty { weights = [pick(profile.weights)] }
    let begin = Instant.zero + timeout.upperBound
    var faults = (0..<number(4...20)).map { _ in
      PlannedFault(
        number: 0, at: begin + span(.zero...(calm - begin)),
        span: span((timeout.lowerBound / 2)...(timeout.upperBound * 5)),
        kind: weights[index(of: weights.map(\.weight))].kind)
    }
    // Some kinds may never be applicable during a run; one that always is guarantees that a fault is injected.
    if !faults.contains(where: { $0.kind.isAlwaysPossible }) { faults[0].kind = .crash }
    faults.sort { $0.at < $1.at }
    for place in faults.indices { faults[place].number = place }
    return faults
  }
}
